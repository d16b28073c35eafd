# Removes from a report what may be a credential. YAML is as kubectl prints it: one key a line, and what belongs to it further right.

BEGIN {
  # The values of spec.pod.env, wherever a program repeats them. Short ones, such as "true", would match all over.
  while ((getline text < ENVIRON["LITERALS"]) > 0) if (length(text) >= 8) literals[++literal_count] = text
  hidden = annotations = -1
}

/^=== / { is_yaml = / -o yaml$/; hidden = annotations = -1; print; next }

is_yaml {
  match($0, /^ */)
  indent = RLENGTH
  match($0, /^ *(- )*/)
  column = RLENGTH
  rest = substr($0, column + 1)
  if (hidden >= 0 && ($0 == "" || column > hidden && indent >= hidden)) next
  hidden = -1
  if (column <= annotations && $0 != "") annotations = -1

  if (annotations >= 0 && rest !~ /^kvorum\.dev\//) { # last-applied-configuration repeats the whole spec
    if (rest ~ /^[^ ]+:( |$)/) hide()
    next
  }
  if (rest ~ /^(annotations|commonAnnotations):$/) annotations = column
  if (rest ~ /^(args|command):/ || rest ~ /^value:/ && !is_setting) { hide(); next }
  is_setting = rest ~ /^name: KVORUM_/ && rest !~ /OPTS|TOKEN|HEADER|SECRET|PASSWORD|PEM/
}

{
  for (i = 1; i <= literal_count; i++) $0 = without($0, literals[i])
  gsub(/kvt_[0-9a-f]+_[0-9A-Za-z_]+/, "kvt_REDACTED")
  gsub(/:\/\/[^\/ ]*@/, "://REDACTED@")
  while (match($0, /:\/\/[^ ?"']*\?[^ "']+/)) { # a URL's query
    url = substr($0, RSTART, RLENGTH)
    $0 = substr($0, 1, RSTART - 1) substr(url, 1, index(url, "?")) " REDACTED" substr($0, RSTART + RLENGTH)
  }
  sub(/Picked up [A-Z_]+:.*/, "Picked up options: REDACTED")
  print
}

function hide() {
  print substr($0, 1, column) substr(rest, 1, index(rest, ":")) " REDACTED"
  hidden = column
}

function without(line, literal,    at, done) {
  while ((at = index(line, literal)) > 0) {
    done = done substr(line, 1, at - 1) "REDACTED"
    line = substr(line, at + length(literal))
  }
  return done line
}
