//go:build ignore

// The benchmark's client for etcd, on etcd's own library. It writes what load.cc writes.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.uber.org/zap"
)

const keys, valueSize = 1000, 64

// leaderOf returns the endpoint of the leader, which spares each write a hop.
func leaderOf(endpoints []string) string {
	client := connect(endpoints)
	defer client.Close()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, endpoint := range endpoints {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			status, err := client.Status(ctx, endpoint)
			cancel()
			if err == nil && status.Leader == status.Header.MemberId {
				return endpoint
			}
		}
	}
	log.Fatal("etcd has no leader")
	return ""
}

func connect(endpoints []string) *clientv3.Client {
	quiet := zap.NewProductionConfig() // it warns of each member that has not started yet
	quiet.Level.SetLevel(zap.ErrorLevel)
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, LogConfig: &quiet})
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// run returns the latency of each write in milliseconds, sorted.
func run(client *clientv3.Client, clients, writes int) []float64 {
	latencies := make([]float64, writes)
	left := int64(writes)
	var group sync.WaitGroup
	for i := 0; i < clients; i++ {
		group.Add(1)
		go func() {
			defer group.Done()
			for n := atomic.AddInt64(&left, -1); n >= 0; n = atomic.AddInt64(&left, -1) {
				value := strconv.FormatInt(n, 10)
				value += strings.Repeat("v", valueSize-len(value))
				start := time.Now()
				if _, err := client.Put(context.Background(), fmt.Sprint("key", n%keys), value); err != nil {
					log.Fatal(err)
				}
				latencies[n] = time.Since(start).Seconds() * 1000
			}
		}()
	}
	group.Wait()
	sort.Float64s(latencies)
	return latencies
}

func main() {
	endpoints := flag.String("endpoints", "", "HOST:PORT of the members, with commas")
	clients := flag.Int("clients", 1, "writes under way at once")
	writes := flag.Int("writes", 10000, "how many to time")
	flag.Parse()
	client := connect([]string{leaderOf(strings.Split(*endpoints, ","))})
	defer client.Close()
	run(client, *clients, 10**clients)
	start := time.Now()
	latencies := run(client, *clients, *writes)
	fmt.Printf("{\"per_second\": %.0f, \"p50\": %.3f, \"p99\": %.3f}\n",
		float64(*writes)/time.Since(start).Seconds(), latencies[*writes/2], latencies[*writes*99/100])
}
