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
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	authorities := x509.NewCertPool()
	ca, err := os.ReadFile(os.Getenv("CA_FILE"))
	if err != nil || !authorities.AppendCertsFromPEM(ca) {
		log.Fatalf("CA_FILE has no certificate: %v", err)
	}
	cluster := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs:                      strings.Split(os.Getenv("SEEDS"), ","),
		Username:                   "app",
		Password:                   os.Getenv("PASSWORD"),
		TLSConfig:                  &tls.Config{RootCAs: authorities},
		DialTimeout:                2 * time.Second,
		DialerRetries:              1,
		ReadTimeout:                2 * time.Second,
		WriteTimeout:               2 * time.Second,
		ClusterStateReloadInterval: 2 * time.Second,
		// This counts retries too. The context's deadline ends them.
		MaxRedirects:          300,
		MinRetryBackoff:       100 * time.Millisecond,
		ContextTimeoutEnabled: true,
	})
	defer cluster.Close()

	keys := bufio.NewScanner(os.Stdin)
	for keys.Scan() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		err := cluster.Set(ctx, keys.Text(), "paid", 0).Err()
		cancel()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(keys.Text())
	}
	if err := keys.Err(); err != nil {
		log.Fatal(err)
	}
}
