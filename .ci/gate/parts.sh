# The parts of the gate: what each uses, needs and runs. .ci/run sources this file.

# In the order in which they run. Nothing is built before verify, nor in the tree of try-it.
parts=(verify simulation engine unit operator java-17 try-it backup-drill watch-clients spring-boot examples processes long-processes browser
  clients recipes live on-kubernetes e2e)
always=(verify)
with_shares=(simulation long-processes live e2e)
background=(simulation) # no busy machine can fail these
outside_modules=(README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md docs helm manifests rbac)

describe_parts() {
  cat <<'PARTS'
  verify            the README's test command where nothing was built: format, linters, golden files, docs and unit tests; ShellCheck; the console's linters
  simulation *      the known seeds of each kind, and the mutants. It runs beside the other parts
  engine, operator  the unit tests of these modules that are tagged "gate"
  unit              those of the other modules
  java-17           the client's tests on Java 17
  try-it            the README's "Try it" where nothing was built
  backup-drill      the commands of the pages on backup, restore, increments and disaster recovery
  watch-clients     JavaScript clients of watches
  spring-boot       the Spring Boot example of docs/develop/clients.md, from its jar
  examples          tests that run examples of the docs, and the archive
  processes         short tests with real nodes, and the data of all releases
  long-processes *  long tests with real nodes, on RocksDB and the share's other engine; share 2 also has bench/run large with 1 GB
  browser           the console in Chromium, which root gets installed by apt
  clients           the clients for Go and Python, all three through faults, and examples/
  recipes           docs/develop/recipes.md with Spring Boot, Prometheus, Traefik, ccache and Gradle
  live *            the operator against a real API server: that of .ci/kubernetes, or else k3s in Docker
  on-kubernetes     the README's "On Kubernetes", and "Try more" of docs/start/kubernetes.md
  e2e *             a suite of .ci/e2e gate
  k3s               with Docker alone, in the place of the last two
PARTS
}

# --- what a part uses -----------------------------------------------------------------------------------------

# Prints pathspecs of git; an exclusion holds for its line.
inputs() {
  local seeds=':!kvnode/core/src/test/resources/sim/mutants.txt' # only a cache
  local program='LICENSE clients/java kvnode :!*/src/test/*' node="LICENSE clients/java chaos kvnode $seeds"
  local operator='clients/java chaos operator' deployment='helm manifests rbac .ci/kubernetes .ci/version kvnode/bin/image'
  echo pom.xml .mvn .ci/run .ci/gate .ci/commands .ci/conda-forge .ci/reports .ci/second-tries
  case $1 in
    verify) echo . ;;
    simulation) echo clients/java chaos kvnode/raft kvnode/engine kvnode/core "$seeds" ;;
    unit | examples) echo "$node" ;;
    long-processes) echo "$node" bench/run bench/large bench/scripts/large bench/scripts/cluster.sh ;;
    engine) echo kvnode/engine ;;
    operator) echo "$operator" helm .ci/promtool ;;
    java-17) echo clients/cases.json kvnode/http/src/main/java kvnode/http/src/test/resources ;;
    try-it) echo "$program" .ci/readme ;;
    backup-drill) echo "$program" .ci/backup-drill .ci/s3 ;;
    watch-clients) printf '%s\n' "$program" 'kvnode/src/test/js docs/develop/watch.md .ci/watch-clients' ;;
    spring-boot) echo "$program" .ci/openapi; echo kvnode/src/test/openapi ;;
    processes) echo "$node" .ci/s3 ;;
    browser) echo "$node" .ci/browser ;;
    clients) printf '%s\n' "$program" 'clients examples bench/python .ci/clients .ci/client-packages .ci/version' ;;
    recipes) echo "$program" .ci/recipes; echo kvnode/src/test/{recipes,openapi/spring-pom.xml} ;;
    live) echo "$operator $deployment" .ci/k3s examples/{orders,workers,search}/kubernetes.yaml ;;
    on-kubernetes) echo "$program $operator $deployment" .ci/readme ;;
    e2e | k3s) printf '%s\n' "$program" "$operator $deployment .ci/$1" ;;
    *) fail "the part $1 has no inputs in .ci/gate/parts.sh" ;;
  esac
}

# Prints the pages, or sections, of which a part uses only the code blocks.
example_pages() {
  case $1 in
    try-it) echo 'README.md#Try it' ;;
    backup-drill) printf '%s\n' docs/operate/{backup,restore,increments,disaster-recovery}.md ;;
    spring-boot) echo docs/develop/clients.md ;;
    live) snapshot_git grep --cached -lE 'kubectl|helm|--set|apiVersion|`{3}ya?ml' -- README.md 'docs/*.md' ;;
    examples) printf '%s\n' README.md docs/develop/{java-client,locks,watch}.md docs/operate/proxies.md docs/reference/http.md ;;
    recipes) echo docs/develop/recipes.md ;;
    on-kubernetes) printf '%s\n' 'README.md#On Kubernetes' docs/start/kubernetes.md ;;
  esac
}

# With the programs whose tests are skipped without them.
toolchain() {
  cat "$JAVA_HOME/release" 2>/dev/null || "$JAVA_HOME/bin/java" --version
  PATH=$PATH:/usr/sbin command -v gcc nginx haproxy apache2 squid varnishd python3 || true
}

# Parts that run at the same time can't share a tree. In that of users, kv builds itself.
tree_of() {
  case $1 in
    simulation) echo simulation ;;
    try-it | backup-drill | watch-clients | spring-boot | clients | recipes) echo user ;;
    *) echo maven ;;
  esac
}

# --- what a part needs ----------------------------------------------------------------------------------------

. kvnode/bin/java.sh

# No newer one: Maven would leave out the format and the linters.
use_jdk_25() {
  local java
  find_java javac 25 || fail 'a JDK 25 is needed: set JAVA_HOME, or put its java on the PATH'
  export JAVA_HOME=$java
}

set_up() {
  use_jdk_25
  java_17=$(grep -ls '^JAVA_VERSION="17' "${JAVA_HOME_17_X64:-/nowhere}/release" /usr/lib/jvm/*/release | sed -n '1s|release$|bin/java|p' || true)
  if .ci/kubernetes there; then cluster=kubernetes; elif .ci/k3s there; then cluster=k3s; else cluster=none; fi
  [ "$cluster" != k3s ] || parts+=(k3s)
}

# Prints why this machine can't run a part.
obstacle() {
  case $1 in
    java-17) [ -n "$java_17" ] || echo 'needs a Java 17 in /usr/lib/jvm or JAVA_HOME_17_X64' ;;
    browser) .ci/browser there || echo 'needs chromium and chromedriver' ;;
    clients) (hash go gcc && python3 -c 'import ensurepip') 2>/dev/null || echo 'needs go, gcc, and python3 with venv' ;;
    recipes) hash micromamba gcc openssl 2>/dev/null || echo 'needs micromamba, gcc and openssl' ;;
    live) [ "$cluster" != none ] || echo "needs Docker, or a Kubernetes as '.ci/kubernetes --help' describes" ;;
    on-kubernetes | e2e) [ "$cluster" = kubernetes ] || echo "needs a Kubernetes as '.ci/kubernetes --help' describes" ;;
  esac
}

# Whether a part that can't run, and was not named, is left out without --allow-skips.
is_optional() { [ "$1" = java-17 ] || { [ "$cluster" = k3s ] && is_in "$1" on-kubernetes e2e; }; }

# Runs a step unless an earlier part has.
once() { [ -e "$scratch/$1.done" ] || { "$1"; touch "$scratch/$1.done"; }; }

# From the checkout, beside which kcluster may lie.
kubernetes_programs() { "$root/.ci/kubernetes" programs; }

use_kubernetes_programs() {
  local exports
  once kubernetes_programs
  exports=$("$root/.ci/kubernetes" env)
  eval "$exports"
}

start_kubernetes() {
  kubectl get --raw /readyz --request-timeout=20s >/dev/null 2>&1 || touch "$scratch/started-kubernetes"
  .ci/kubernetes up
}

use_kubernetes() { use_kubernetes_programs; once start_kubernetes; }

clean_up() { [ ! -e "$scratch/started-kubernetes" ] || "$root/.ci/kubernetes" down; }

build() { maven package -DskipTests -Dassembly.skipAssembly; }

# The nodes here live for a minute or two: the second compiler would take half of their processor time.
build_images() { once build; NODE_JAVA_OPTS=-XX:TieredStopAtLevel=1 .ci/kubernetes images; }

# The tests of the chart ask promtool and helm.
use_chart_tools() {
  local promtool
  if promtool=$(.ci/promtool); then PATH=$PATH:$promtool; else incomplete promtool; fi
  if [ "$cluster" = kubernetes ]; then PATH=$(use_kubernetes_programs >&2; echo "$PATH"); fi
}

use_minio() { local s3; if s3=$(.ci/s3); then PATH=$PATH:$s3; else incomplete 'an S3 server'; fi; }

# --- what a part runs; its arguments are the numbers of its shares --------------------------------------------

# Calls that share a tree go at least to the phase "package": with the classes of other modules in place of their jars, Maven would compile again.
maven() { mvn -B -ntp "$@"; }

# Tests with processes get a second try, which .ci/second-tries allows only if they ran out of time.
with_second_tries() {
  "$@" -Dsurefire.rerunFailingTestsCount=1 -Dfailsafe.rerunFailingTestsCount=1
  .ci/second-tries
}

# A selection by tags may be empty, and Maven passes then.
expect_tests() {
  local name
  for name in "$@"; do
    grep -rqsE --include='TEST-*.xml' "<testcase .*[\".]$name\"" . || fail "$name has not run"
  done
}

# Keeps those lines of the input that belong to the shares.
in_shares() { awk -v chosen=" $* " -v shares="$shares" 'index(chosen, " " (NR - 1) % shares + 1 " ")'; }

commas() { paste -sd,; }

check_bench() {
  local unformatted
  unformatted=$(gofmt -l bench) || fail 'Go is needed to check bench'
  [ -z "$unformatted" ] || fail "run gofmt -w $unformatted"
  go vet -C bench/large
  go vet -C bench/render
  go test -C bench/render
  bench/run render --check
}

checks() {
  .ci/shell-lint
  check_bench
  .ci/console-lint
  maven verify -DskipITs -Dassembly.skipAssembly -Dsurefire.failIfNoSpecifiedTests=false \
    -Dtest='*GoldenTest,ArchitecturePageTest,TestingPageTest,DocsTest,LinksTest,QuotesTest,HelpTest,*ReferenceTest,TidyTest,LayoutTest,AgreementTest,CrdTest,PublicApiTest'
}

part_verify() {
  local command since
  command=$(.ci/commands README.md 'Test it')
  [[ $command =~ ^mvn\ [a-z\ ]+$ ]] || fail "the README's test command is '$command'"
  .ci/shell-lint
  check_bench
  use_chart_tools
  since=$SECONDS
  $command | sed -uE 's/\x1b\[[0-9;]*m//g; s/.*\r//' # without colours and progress bars
  echo "$command took $((SECONDS - since)) s"
  touch "$scratch/build.done"
  .ci/console-lint
}

share_option() {
  echo "-Dsim.share=$(printf '%s\n' "$@" | commas)/$shares"
}

part_simulation() {
  maven test -pl kvnode/core -am -Dtest.groups=simulation -Dtest=SimulationTest,MutantTest -Dsurefire.failIfNoSpecifiedTests=false \
    "$(share_option "$@")" -Dtest.process.seconds=10800
  expect_tests keepsItsPromisesForKnownSeeds doesTheSameInAnotherProcess everyMutantIsCaughtByItsKnownSeedOrAnEarlyOne
}

long_unit_tests='gate & !(process | browser | simulation | slow | soak | e2e)'

part_engine() {
  maven package -pl kvnode/engine -am -Dtest.groups="$long_unit_tests"
  expect_tests EngineModelTest
}

# With the second compiler, which pays off for the long tests of the balancer.
part_unit() {
  maven package -pl kvnode -am -Dassembly.skipAssembly -Dtest.groups="$long_unit_tests" -Dsurefire.excludes='**/kvnode/engine/**' -Dtest.jit=
  expect_tests BalancerPropertyTest GateTest
}

part_operator() {
  use_chart_tools
  maven package -pl operator -am -Dtest='dev/kvorum/operator/**/*Test,!*/live/*,!*/e2e/*' -Dsurefire.failIfNoSpecifiedTests=false \
    -Dtest.groups="$long_unit_tests"
  expect_tests StartupTrainingTest
}

part_java_17() { maven package -pl clients/java -am -Djvm="$java_17"; }

part_try_it() {
  [ ! -e kvnode/target ] || fail 'something was built before kv local'
  .ci/readme
}

part_backup_drill() { use_minio; .ci/backup-drill; }

part_watch_clients() { .ci/watch-clients; }

part_spring_boot() { .ci/openapi java; }

part_examples() {
  with_second_tries maven verify -pl kvnode -am -Dlint.skip -Dspotless.check.skip -Dmaven.javadoc.skip -Dtest.groups=example
  expect_tests InstallationIT theExamplesOfTheManualPrintWhatItSays
}

# These take minutes each. A line is a share.
long_tests() {
  printf '%s\n' BackupProcessTest,JoinProcessTest ReshardProcessTest,PowerLossProcessTest LockAndWatchTest,RestoreProcessTest \
    LeaderlessProcessTest,SickNodeProcessTest TlsProcessTest,LeaderlessBackupProcessTest,IncrementProcessTest
}

# Each share runs its part of these.
divided_tests=FileDamageTest,FloodProcessTest

# Each share runs these with its engine, and with RocksDB.
engine_tests=ProcessFaultsTest,ComparisonProcessTest,DamageProcessTest
other_engines() { printf '%s\n' memory lmdb leveldb memory lmdb; }

process_tests() {
  with_second_tries maven package -pl kvnode -am -Dassembly.skipAssembly -Dsurefire.failIfNoSpecifiedTests=false \
    -Dtest.groups='process & !smoke & !example & (gate | !slow)' "$@"
}

part_processes() {
  use_minio
  process_tests -Dsurefire.excludes="$(echo "$engine_tests,$divided_tests,$(long_tests | commas)" | sed -E 's|[A-Za-z]+|**/&.java|g')"
  expect_tests ReleasedDataTest
}

part_long_processes() {
  local tests
  tests=$engine_tests,$divided_tests,$(long_tests | in_shares "$@" | commas)
  process_tests -Dtest="$tests" -Dprocess.engines="rocksdb,$(other_engines | in_shares "$@" | sort -u | commas)" -Dprocess.faults=10 \
    "$(share_option "$@")"
  # shellcheck disable=SC2086 # a word for each test
  expect_tests ${tests//,/ }
  if is_in 2 "$@"; then KEYS=125000 bench/run large; fi
}

part_browser() {
  with_second_tries .ci/browser
  expect_tests KeysPageTest
}

part_clients() { .ci/clients; }

part_recipes() { .ci/recipes; }

part_live() {
  if [ "$cluster" = kubernetes ]; then
    use_kubernetes
    export LIVE_KUBECONFIG=$KUBECONFIG
  fi
  .ci/k3s live "$(basename -s .java operator/src/test/java/dev/kvorum/operator/live/*LiveTest.java | LC_ALL=C sort | in_shares "$@" | commas)"
}

part_on_kubernetes() {
  use_kubernetes
  once build_images
  INGRESS=$E2E_INGRESS .ci/readme kubernetes
}

part_e2e() {
  use_kubernetes
  once build_images
  # shellcheck disable=SC2046 # a word for each suite
  .ci/e2e gate $(.ci/e2e --gate-suites | in_shares "$@")
}

part_k3s() { once build; .ci/k3s cluster; }
