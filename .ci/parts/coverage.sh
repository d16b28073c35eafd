# Measures which branches of splits, merges and replicas the simulation reaches. .ci/full sources this file.

jacoco_version=0.8.16

# Each package with its module, and the share of its branches in percent below which the part fails. Its subpackages count too.
covered_packages() {
  cat <<'PACKAGES'
shard/hosting    core    88
shard/replica    core    86
engine/transfer  engine  83
PACKAGES
}

fetch_jacoco() { # fetch_jacoco ARTIFACT CLASSIFIER
  maven --quiet --non-recursive dependency:copy -Dartifact="org.jacoco:org.jacoco.$1:$jacoco_version:jar:$2" \
    -DoutputDirectory="$scratch" -Dmdep.stripVersion -Dmdep.stripClassifier
}

part_coverage() {
  local package module classes='' inputs=() report=kvnode/core/target/coverage-reports
  fetch_jacoco agent runtime
  fetch_jacoco cli nodeps
  while read -r package module _; do
    classes+="dev.kvorum.kvnode.${package//\//.}.*:"
    inputs+=(--classfiles "kvnode/$module/target/classes/dev/kvorum/kvnode/$package" --sourcefiles "kvnode/$module/src/main/java")
  done < <(covered_packages)
  java_tests -Dtest.argLine="-javaagent:$scratch/org.jacoco.agent.jar=destfile=$scratch/jacoco.exec,includes=${classes%:}"
  "$JAVA_HOME/bin/java" -jar "$scratch/org.jacoco.cli.jar" report "$scratch/jacoco.exec" "${inputs[@]}" \
    --html "$report" --csv "$scratch/jacoco.csv"
  echo "The report will be in ${logs#"$root"/}/$part/build/$report/index.html"
  judge_coverage "$scratch/jacoco.csv"
}

# The columns 6 and 7 of JaCoCo's table are the missed and the reached branches of a class.
judge_coverage() { # judge_coverage TABLE
  local package floor low=''
  while read -r package _ floor; do
    awk -F, -v package="$package" -v name="dev.kvorum.kvnode.${package//\//.}" -v floor="$floor" '
      index($2 ".", name ".") == 1 { all += $6 + $7; reached += $7 }
      END {
        printf "%-16s %4d of %4d branches, %.1f %%\n", package, reached, all, 100 * reached / all
        exit 100 * reached < floor * all
      }' "$1" || low+=" $package ($floor %)"
  done < <(covered_packages)
  [ -z "$low" ] || fail "the simulation reaches fewer branches than it should in$low"
}
