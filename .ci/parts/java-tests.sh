# Runs the Java tests that java-tests.txt selects for the current part. runner.sh sources this file.

# Every call goes at least to the phase "package". After an earlier phase, the next call would compile everything again.
maven() { mvn -B -ntp "$@"; }

build_jars() { maven package -DskipTests -Dassembly.skipAssembly; }

# Prints a column of the current part's row.
selection() {
  local column
  case $1 in module) column=2 ;; tags) column=3 ;; classes) column=4 ;; options) column=5 ;; esac
  awk -F'  +' -v part="$part" -v column="$column" '$1 == part { print $column; found = 1 } END { exit !found }' .ci/parts/java-tests.txt ||
    fail ".ci/parts/java-tests.txt has no row for $part"
}

java_tests() { # java_tests [OPTION OF MAVEN]...
  local module tags classes options
  module=$(selection module)
  tags=$(selection tags)
  classes=$(selection classes)
  read -ra options <<<"$(selection options)"
  options+=(-Dtest.groups="$tags")
  [ "$module" = . ] || options+=(-pl "$module" -am)
  [ "$classes" = '*' ] || options+=(-Dtest="$classes")
  # Long tests get the whole machine, and both JIT compilers.
  [ "$script" != .ci/full ] || options+=(-Dtest.forks=1 -Dtest.jit= -Dtest.process.seconds=10800)
  case $tags in
    example) with_second_tries maven verify -Dspotless.check.skip -Dmaven.javadoc.skip "${options[@]}" "$@" ;; # it tests the archive too
    process*) with_second_tries maven package -Dassembly.skipAssembly "${options[@]}" "$@" ;;
    *) maven package -Dassembly.skipAssembly "${options[@]}" "$@" ;;
  esac
}

# A test with processes gets a second try, which .ci/second-tries allows only if the test ran out of time.
with_second_tries() {
  "$@" -Dsurefire.rerunFailingTestsCount=1 -Dfailsafe.rerunFailingTestsCount=1
  .ci/second-tries
}

# Maven also passes if it finds no test, or skips all of them. So a part with a row must have run a test, and each class that the row
# names without a wildcard must have a report.
expect_tests() {
  local reported skipped patterns pattern
  grep -q "^$part  " .ci/parts/java-tests.txt || return 0
  reported=$(find . -name 'TEST-*.xml' -exec cat {} + | grep -c '<testcase ' || true)
  skipped=$(.ci/reports | grep -c '^skipped' || true)
  [ "$reported" -gt "$skipped" ] || fail "no test of $part has run"
  IFS=, read -ra patterns <<<"$(selection classes)"
  for pattern in "${patterns[@]%%#*}"; do
    [[ $pattern = *[*!]* ]] || [ -n "$(find . -name "TEST-*.$pattern.xml" -o -name "TEST-$pattern.xml")" ] || fail "$pattern has not run"
  done
}
