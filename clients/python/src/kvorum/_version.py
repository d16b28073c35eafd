"""The version of this package. `.ci/version` keeps it equal to that of the project."""

VERSION = "0.8.0"
