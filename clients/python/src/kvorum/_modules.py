"""Finds the modules of optional packages on the path of calls."""

import sys
from importlib import import_module
from types import ModuleType


def load_module(name: str) -> ModuleType:
    """Imports the module only if it is not loaded yet.

    On Python 3.10, `import_module` always takes the module's lock, and a child that is forked meanwhile never gets it.
    """
    module = sys.modules.get(name)
    if module and not getattr(module.__spec__, "_initializing", False):  # another thread may be importing it
        return module
    return import_module(name)
