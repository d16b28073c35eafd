# The programs and the Kubernetes that parts need. runner.sh sources this file.

. kvnode/bin/java.sh

# Prints what this machine lacks for a part, or nothing.
missing_for() {
  case $1 in
    verify | long-unit) has promtool || has apt-get || echo 'promtool, or apt-get to fetch it' ;;
    lint | clients | other-clients) has go npm && has_python || echo 'Go, Node.js and Python with venv' ;;
    neighbours) has go gcc npm && has_python || echo 'Go, gcc, Node.js, and Python with venv' ;;
    cluster-clients) has go gcc npm && has_python && can_build_uwsgi || echo 'Go, gcc, Node.js, Python with venv, and python3.14 with venv and its headers' ;;
    switch) PATH=$PATH:/usr/sbin has go npm haproxy && has_python || echo 'Go, Node.js, Python with venv, and haproxy' ;;
    java-17) [ -n "$(java_17)" ] || echo 'a Java 17 in /usr/lib/jvm or JAVA_HOME_17_X64' ;;
    backup-drill | process-backups) has minio || has micromamba || echo 'minio, or micromamba to fetch it' ;;
    long-storage | process-faults | process-damage | process-dates | process-files | process-standbys) has gcc || echo 'gcc' ;;
    power-loss) [ "$EUID" = 0 ] && [ -e /dev/loop-control ] && has mkfs.ext4 mkfs.xfs xfs_io || echo 'root, loop devices, e2fsprogs and xfsprogs' ;;
    surroundings) [ "$EUID" = 0 ] && has unshare setpriv prlimit ip || echo 'root, util-linux and iproute2' ;;
    systemd) [ "$EUID" = 0 ] && has podman debootstrap unshare ip || echo 'root, Podman, debootstrap and iproute2' ;;
    bench) has go || echo 'Go' ;;
    recipes) has micromamba gcc openssl || echo 'micromamba, gcc and openssl' ;;
    browser) .ci/browser there || echo 'chromium and chromedriver' ;;
    k3s) .ci/k3s there || echo 'Docker' ;;
    live) .ci/kubernetes there || .ci/k3s there || echo "Docker, or a Kubernetes as '.ci/kubernetes --help' describes" ;;
    e2e-backup | e2e-restore | e2e-salvage) has_kubernetes_with E2E_HOST || echo "a Kubernetes, and E2E_HOST as '.ci/e2e --help' describes" ;;
    e2e-machines | e2e-zones) has_kubernetes_with E2E_FAULTS || echo "a Kubernetes, and E2E_FAULTS as '.ci/e2e --help' describes" ;;
    on-kubernetes | e2e-*) .ci/kubernetes there || echo "a Kubernetes as '.ci/kubernetes --help' describes" ;;
  esac
}

# Whether there is a Kubernetes, and either the caller or .ci/kubernetes sets this variable for it.
has_kubernetes_with() { .ci/kubernetes there && [[ -n ${!1:-} || $(.ci/kubernetes env) == *"$1="* ]]; }

has() { hash "$@" 2>/dev/null; }

has_python() { python3 -c 'import ensurepip' 2>/dev/null; }

can_build_uwsgi() (
  cd clients/python/tests/servers || exit
  [ -f "$("python$(<.python-version)" -c 'import ensurepip, sysconfig; print(sysconfig.get_path("include"))' 2>/dev/null)/Python.h" ]
)

# A newer JDK won't do, because the formatter and the linters use the classes of this compiler.
use_jdk_25() {
  local java
  find_java javac 25 || fail 'a JDK 25 is needed: set JAVA_HOME, or put its java on the PATH'
  export JAVA_HOME=$java
}

java_17() { grep -ls '^JAVA_VERSION="17' "${JAVA_HOME_17_X64:-/nowhere}/release" /usr/lib/jvm/*/release | sed -n '1s|release$|bin/java|p' || true; }

# Runs a step unless an earlier part of this run has.
once() { [ -e "$scratch/$1.done" ] || { "$1"; touch "$scratch/$1.done"; }; }

use_minio() { PATH=$PATH:$(.ci/s3); }

# The tests of the chart call promtool and helm.
use_chart_tools() {
  PATH=$PATH:$(.ci/promtool)
  "$root/.ci/kubernetes" there || return 0
  once install_kubernetes_programs
  PATH=$(use_kubernetes_programs && echo "$PATH") # without KUBECONFIG, so that no unit test reaches a Kubernetes
}

# These functions call the script of the checkout and not that of a copy, because it looks for kcluster beside itself.
install_kubernetes_programs() { "$root/.ci/kubernetes" programs; }

use_kubernetes_programs() {
  local exports
  once install_kubernetes_programs
  exports=$("$root/.ci/kubernetes" env)
  eval "$exports"
}

# All parts of a run share one Kubernetes.
use_kubernetes() { use_kubernetes_programs; once start_kubernetes; }

start_kubernetes() {
  kubectl get --raw /readyz --request-timeout=20s >/dev/null 2>&1 || touch "$scratch/started-kubernetes"
  .ci/kubernetes up
}

has_started_kubernetes() { [ -e "$scratch/started-kubernetes" ]; }

stop_kubernetes() { ! has_started_kubernetes || "$root/.ci/kubernetes" down; }

load_images() { build_jars; .ci/kubernetes images; }
