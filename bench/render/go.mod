module kvorum.dev/bench/render

go 1.27
