"""Describes the public API of the package in lines of the form "name: description".

The lines must be the same on all versions of Python. So they leave out type hints, and the members that a class
inherits from the standard library.
"""

import ast
import dataclasses
import enum
import functools
import importlib
import inspect
import pkgutil
import textwrap
import typing

import kvorum

# Programs get these objects from a client and never construct them. Their constructors are internal, and may change.
MADE_BY_THE_CLIENT = {
    f"kvorum.{prefix}{name}" for prefix in ("", "Async") for name in ("Keyspace", "Lock", "Transaction", "Watch")
}

# Other special methods are left out, because Python generates different ones from version to version.
SPECIAL_METHODS = {
    *("__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__next__", "__aiter__", "__anext__"),
    *("__await__", "__call__", "__bool__", "__len__", "__contains__", "__getitem__", "__setitem__", "__delitem__"),
    *("__eq__", "__hash__", "__lt__", "__le__", "__gt__", "__ge__"),
}


def declared_api():
    exported = {f"{module.__name__}.{name}": getattr(module, name) for module in modules() for name in module.__all__}
    lines = {f"{module.__name__}: module" for module in modules()}
    for name, value in exported.items():
        if inspect.isclass(value):
            lines.update(describe_class(name, value), describe_bases(name, value, exported))
        elif inspect.isfunction(value):
            lines.update([describe_function(name, value), *describe_parameters(name, parameters_of(value))])
        else:
            lines.add(describe_attribute(name, value))
    return lines


def modules():
    yield kvorum
    for found in pkgutil.walk_packages(kvorum.__path__, "kvorum."):
        if "._" not in found.name:
            module = importlib.import_module(found.name)
            assert hasattr(module, "__all__"), f"{found.name} is public, so it must list its names in __all__"
            yield module


def describe_class(name, cls):
    yield f"{name}: class"
    if dataclasses.is_dataclass(cls):
        yield f"{name}: {'frozen' if cls.__dataclass_params__.frozen else 'mutable'} dataclass"
    if name not in MADE_BY_THE_CLIENT and not issubclass(cls, enum.Enum):
        if any(vars(base).keys() & {"__init__", "__new__"} for base in own_classes(cls)):
            yield from describe_parameters(name, parameters_of(cls))
        else:
            yield f"{name}(): inherited from the standard library"
    for member in member_names(cls):
        if not member.startswith("_") or (member in SPECIAL_METHODS and getattr(cls, member)):
            yield from describe_member(f"{name}.{member}", cls, member)


def describe_bases(name, cls, exported):
    """Includes indirect bases, because `except` catches an exception by any of its bases."""
    own = own_classes(cls)
    for base in set(cls.__mro__[1:]) - {object, typing.Generic}:
        if base in own:
            yield from (f"{name}: extends {base_name}" for base_name, value in exported.items() if value is base)
        elif base.__module__ == "builtins" or any(base in each.__bases__ for each in own):
            yield f"{name}: extends {base.__name__}"


def own_classes(cls):
    """Returns the class and those of its bases that the package defines."""
    return [base for base in cls.__mro__ if base.__module__.partition(".")[0] == "kvorum"]


def member_names(cls):
    """Includes the attributes that have only a type hint, and those that a method assigns to `self`."""
    names = set(getattr(cls, "__members__", ()))
    for base in own_classes(cls):
        names.update(vars(base), inspect.get_annotations(base))
        for node in ast.walk(ast.parse(textwrap.dedent(inspect.getsource(base)))):
            match node:
                case ast.Attribute(value=ast.Name(id="self"), ctx=ast.Store()):
                    names.add(node.attr)
    return names


def describe_member(name, cls, member):
    value = inspect.getattr_static(cls, member, None)
    if member in getattr(cls, "__members__", ()):
        yield f"{name}: enum member = {cls[member].value!r}"
    elif member in getattr(cls, "_fields", ()):
        yield f"{name}: field {cls._fields.index(member)} of the tuple"
    elif dataclasses.is_dataclass(cls) and member in [field.name for field in dataclasses.fields(cls)]:
        yield f"{name}: field"
    elif isinstance(value, property | functools.cached_property):
        yield f"{name}: property"
        if getattr(value, "fset", None):
            yield f"{name}: property with a setter"
    elif isinstance(value, classmethod | staticmethod):
        yield describe_function(name, value.__func__, f"{type(value).__name__} ")
        yield from describe_parameters(name, parameters_of(getattr(cls, member)))
    elif inspect.isfunction(value):
        yield describe_function(name, value)
        if member == "__call__" or member not in SPECIAL_METHODS:  # Python itself passes the arguments of the others
            yield from describe_parameters(name, parameters_of(value)[1:])
    elif inspect.isclass(value):
        yield from describe_class(name, value)
    else:
        yield describe_attribute(name, value)


def describe_attribute(name, value):
    return f"{name}: attribute = {value!r}" if isinstance(value, str | bytes | int | float) else f"{name}: attribute"


def describe_function(name, function, prefix=""):
    if inspect.isasyncgenfunction(function):
        return f"{name}: {prefix}async generator"
    return f"{name}: {prefix}{'async def' if inspect.iscoroutinefunction(function) else 'def'}"


def parameters_of(function):
    return list(inspect.signature(function).parameters.values())


def describe_parameters(name, parameters):
    """Each parameter has its own line, so a new optional parameter can be recorded as an addition.

    A new required parameter breaks callers. One more line names all required parameters, so that such a parameter
    changes a recorded line.
    """
    required = []
    for position, parameter in enumerate(parameters, 1):
        if parameter.kind is parameter.VAR_POSITIONAL:
            yield f"{name}(*args): from position {position}"
        elif parameter.kind is parameter.VAR_KEYWORD:
            yield f"{name}(**kwargs): any keyword"
        else:
            kind = {
                parameter.POSITIONAL_ONLY: f"position {position} only",
                parameter.POSITIONAL_OR_KEYWORD: f"position {position} or keyword",
                parameter.KEYWORD_ONLY: "keyword only",
            }[parameter.kind]
            is_required = parameter.default is parameter.empty
            yield f"{name}({parameter.name}): {kind}, {'required' if is_required else 'has a default'}"
            if is_required:
                required.append(parameter.name)
    yield f"{name}(): requires {', '.join(sorted(required)) or 'no argument'}"
