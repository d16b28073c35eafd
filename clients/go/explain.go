package kvorum

import "context"

type explainKey struct{}

// WithExplain returns a context whose calls ask the nodes where their time went. The function gets the
// Server-Timing header of each answer. Such calls are not joined with others, and watches report nothing.
func WithExplain(ctx context.Context, report func(serverTiming string)) context.Context {
	return context.WithValue(ctx, explainKey{}, report)
}

// explainOf returns nil unless the context is from [WithExplain].
func explainOf(ctx context.Context) func(string) {
	report, _ := ctx.Value(explainKey{}).(func(string))
	return report
}
