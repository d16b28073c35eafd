# Runs in a node's container, as the text of bash -c.
#
# The script first writes the byte 036 to standard error, and waits for an empty line. So if the plugin has not seen that byte, it knows
# that kv has not run. Standard input then has so many bytes of input for kv, and then lines: empty heartbeats, and "=" with the answer to
# a question.
# - A broken connection looks like the end of the input. Without the count, kv would store half a value.
# - Kubernetes doesn't end a command whose client is gone. So kv is stopped when the heartbeats end.
# The exit code is 100 more than that of kv, which tells it from those of kubectl.
bytes=$1 name=$2 asks=$3 terminal=$4 screen=$5 hosts=$6
shift 6
printf '\036' >&2
read -r -t 60 _ || exit 103

# A node's disk may be full just when its status is wanted, so only input is written there.
stdin=/dev/null
if [ "$bytes" != 0 ] || [ -n "$name$asks" ]; then
  folder=$(mktemp -d) || exit 103
  trap 'rm -rf "$folder"' EXIT
  cd "$folder" || exit 103
  head -c "$bytes" >"${name:-input}"
  if [ "$(wc -c <"${name:-input}")" -ne "$bytes" ]; then
    echo 'kubectl kv: not all of the input has reached the pod, so nothing was written' >&2
    exit 103
  fi
  [ -n "$name" ] || stdin=input
fi
answers=/dev/null
if [ -n "$asks" ]; then mkfifo answers && stdin=answers answers=answers; fi

if [ -n "$terminal" ] && [ -n "$asks" ]; then export KV_IN_IS_TERMINAL=1; fi
if [ -n "$screen" ]; then export KV_OUT_IS_SCREEN=1; fi
urls=
for host in $hosts; do
  case $host in *:*) host=[$host] ;; esac
  urls+=,${KVORUM_ADMIN%%:*}://$host:${KVORUM_ADMIN##*:}
done
if [ -n "$urls" ]; then export KVORUM_ADMIN=${urls#,}; fi

kv "$@" <"$stdin" &
kv=$!
{
  trap '' PIPE
  while IFS= read -r -t 60 line; do [ -z "$line" ] || printf '%s\n' "${line#=}"; done
  kill $kv
} <&0 >"$answers" 2>/dev/null &
guard=$!
wait $kv 2>/dev/null
code=$?
# The node is process 1, and would leave an orphan as a zombie.
{ kill -KILL $guard; wait $guard; } 2>/dev/null

if [ -n "${folder:-}" ] && [ -s .rejects ]; then
  echo '--- rejects'
  cat .rejects
fi
exit $((code > 20 ? 121 : 100 + code))
