"""Where a cluster is, and how to sign in."""

import logging
import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta

log = logging.getLogger("kvorum")

Seconds = float | timedelta

LOCAL_ENDPOINTS = ("http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083")


@dataclass(kw_only=True)
class Config:
    """The settings of a client. The defaults reach `kv local`: only `from_env` reads the environment."""

    endpoints: Sequence[str] = LOCAL_ENDPOINTS
    """The URLs of nodes or load balancers. A URL may have a path, under which a gateway serves the cluster.

    One without a scheme speaks TLS if a CA or `tls_name` is set.
    """
    token: str = field(default="", repr=False)
    token_file: str | os.PathLike[str] = ""
    """Takes precedence over `token`, and may be replaced at any time."""
    ca: str = field(default="", repr=False)
    """The cluster's CAs as PEM. Without it and `ca_file`, the CAs of the system and of certifi apply."""
    ca_file: str | os.PathLike[str] = ""
    """Takes precedence over `ca`, and may be replaced at any time."""
    tls_name: str = ""
    """The name that a node's certificate must have, in place of the endpoint's host."""
    timeout: Seconds = 10
    """The time for a call with all its attempts."""
    max_calls: int = 64
    """The number of calls under way; further ones wait. Joined calls count as one; watches and locks don't count."""
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    """Further headers for each request, such as the key of a gateway or another `User-Agent`."""
    join_calls: bool = True
    """Whether concurrent calls for a shard are sent together, as one batch."""
    call_headers: Callable[[], Mapping[str, str] | None] | None = field(default=None, repr=False)
    """Is called in the caller's thread or task, and returns further headers for its call, which is then not joined."""

    @classmethod
    def from_env(cls) -> Config:
        """Reads the variables that `kv` reads. The Secret of a KVUser has all that a pod needs of them."""

        def get(name: str) -> str:
            return os.environ.get("KVORUM_" + name, "").strip()

        return cls(
            endpoints=get("ENDPOINTS").replace(",", " ").split() or LOCAL_ENDPOINTS,
            # Generated clients need some text in this variable even for a cluster without authentication.
            token=get("TOKEN") if "kvt_" in get("TOKEN") else "",
            token_file=get("TOKEN_FILE"),
            ca=get("CA_PEM"),
            ca_file=get("CA"),
            tls_name=get("TLS_NAME"),
        )


def to_seconds(time: Seconds) -> float:
    return time.total_seconds() if isinstance(time, timedelta) else time + 0.0
