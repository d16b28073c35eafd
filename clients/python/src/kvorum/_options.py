"""The settings of `with_options`, as the parameters of requests."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from ._config import Seconds
from ._operations import to_duration

Consistency = Literal["linearizable", "lease", "stale"]
Replicas = Literal["one", "quorum"]


@dataclass(frozen=True)
class Options:
    consistency: Consistency | None = None
    max_staleness: Seconds | None = None
    r: Replicas | None = None
    w: Replicas | None = None
    explain: Callable[[str], object] | None = None

    def __post_init__(self) -> None:
        if self.consistency not in (None, "linearizable", "lease", "stale"):
            raise ValueError('consistency is "linearizable", "lease" or "stale"')
        if not {self.r, self.w} <= {None, "one", "quorum"}:
            raise ValueError('r and w are "one" or "quorum"')

    def of_reads(self) -> dict[str, str]:
        query = {"consistency": self.consistency, "r": self.r}
        bound = {} if self.max_staleness is None else {"max-staleness": to_duration(self.max_staleness)}
        return {name: value for name, value in query.items() if value} | bound

    def of_writes(self) -> dict[str, str]:
        return {"w": self.w} if self.w else {}


NO_OPTIONS = Options()
