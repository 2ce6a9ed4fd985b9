// SPDX-License-Identifier: Apache-2.0

// The Go example of docs/applications/connecting.md.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strings"

	dunlin "dunlin.dev/sdk/go-redis"
	"github.com/redis/go-redis/v9"
)

func main() {
	authorities := x509.NewCertPool()
	ca, err := os.ReadFile(os.Getenv("CA_FILE"))
	if err != nil || !authorities.AppendCertsFromPEM(ca) {
		log.Fatalf("CA_FILE has no certificate: %v", err)
	}
	options := dunlin.ClusterPreset(&redis.ClusterOptions{
		Addrs:     strings.Split(os.Getenv("SEEDS"), ","),
		Username:  "app",
		Password:  os.Getenv("PASSWORD"),
		TLSConfig: &tls.Config{RootCAs: authorities},
	})
	cluster := dunlin.ExactlyOnce(redis.NewClusterClient(options))
	defer cluster.Close()

	keys := bufio.NewScanner(os.Stdin)
	for keys.Scan() {
		err := cluster.Set(context.Background(), keys.Text(), "paid", 0).Err()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(keys.Text())
	}
	if err := keys.Err(); err != nil {
		log.Fatal(err)
	}
}
