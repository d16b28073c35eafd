// For .ci/openapi: the Go client of OpenAPI Generator compiles, has amounts of 64 bits, and sends the parameter r under that name.
package main

import (
	"context"
	"log"
	"os"

	kvorum "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func main() {
	config := kvorum.NewConfiguration()
	config.Servers = kvorum.ServerConfigurations{{URL: os.Getenv("KVORUM_URL")}}
	keys := kvorum.NewAPIClient(config).KeysAPI
	ctx := context.WithValue(context.Background(), kvorum.ContextAccessToken, os.Getenv("KVORUM_TOKEN"))

	add := kvorum.Line{Op: kvorum.PtrString("add"), Key: kvorum.PtrString("generator/large"), By: &kvorum.Amount{Int64: kvorum.PtrInt64(1<<53 + 1)}}
	result, _, err := keys.Batch(ctx, "default").Format("json").Batch(kvorum.Batch{Lines: []kvorum.Line{add}}).Execute()
	if err != nil {
		log.Fatal(err)
	}
	if sum := result.Lines[0].GetValue(); sum != "9007199254740993" {
		log.Fatalf("the add of 2^53 + 1 gave %q", sum)
	}

	_, response, err := keys.Scan(ctx, "default").Format("json").ReadReplicas(kvorum.QUORUM).Execute()
	if err != nil {
		log.Fatal(err)
	}
	if url := response.Request.URL; url.Query().Get("r") != "quorum" {
		log.Fatalf("%s lacks r=quorum", url)
	}
}
