module kvorum.dev/bench/large

go 1.27

require kvorum.dev/kvorum v0.0.0

replace kvorum.dev/kvorum => ../../clients/go
