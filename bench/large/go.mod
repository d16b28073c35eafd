module kvorum.dev/bench/large

go 1.27
