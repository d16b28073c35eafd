# Finds a Java 25 or newer. Sourced by kv, images and the gate.

# find_java PROGRAM [NEWEST]: sets java to a home that has bin/PROGRAM, and is of a version from 25 to NEWEST.
find_java() {
  local needed=$1 newest=${2:-999} on_path real candidate
  if [ -n "${JAVA_HOME:-}" ] && take_home "$JAVA_HOME"; then return; fi
  if on_path=$(command -v java); then
    real=$(readlink -f "$on_path" 2>/dev/null) || real=$on_path
    if [ -r "${real%/bin/java}/release" ]; then
      take_home "${real%/bin/java}" && return
    else
      ask_java "$on_path" && return # not by its real name: a shim of mise is a link to mise
    fi
  fi
  for candidate in /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* ${HOME:+"$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/*} \
    /Library/Java/JavaVirtualMachines/*/Contents/Home /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if take_home "$candidate"; then return; fi
  done
  return 1
}

# Gives Maven a JDK by its real home. If there is none, Maven may run on an older Java and know of one; a launcher's folder it must not get.
export_jdk() {
  local java
  if find_java javac; then export JAVA_HOME=$java
  elif [ -n "${JAVA_HOME:-}" ] && [ -r "$JAVA_HOME/release" ]; then JAVA_HOME=$(CDPATH='' cd -- "$JAVA_HOME" && pwd -P)
  else unset JAVA_HOME; fi
}

# Reads the "release" file where there is one: asking java costs as long as starting it.
take_home() {
  local line version=''
  [ -x "$1/bin/java" ] || return 1
  [ -r "$1/release" ] || { ask_java "$1/bin/java"; return; }
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in JAVA_VERSION=*) version=${line#*=} ;; esac
  done <"$1/release"
  take_if_fit "$1" "${version#\"}"
}

# The program may only start the real one, as the shims of asdf, jenv and mise do. So does /usr/bin/java on macOS: it runs
# $JAVA_HOME/bin/java, and with JAVA_HOME=/usr that is itself, without end.
ask_java() {
  local said found version
  said=$(env -u JAVA_HOME -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$1" -XshowSettings:properties -version 2>&1 </dev/null) ||
    return 1
  found=${said#* java.home = } version=${said#* java.version = }
  take_if_fit "${found%%$'\n'*}" "$version"
}

take_if_fit() { # take_if_fit HOME VERSION
  local major=${2%%[!0-9]*}
  [ -n "$1" ] && [ -x "$1/bin/$needed" ] && [ "${major:-0}" -ge 25 ] && [ "$major" -le "$newest" ] || return 1
  java=$(CDPATH='' cd -- "$1" && pwd -P) # one name for one runtime, however it is spelled
}
