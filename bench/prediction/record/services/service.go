// A service whose requests hold heap, sockets or pooled connections. The query string is `Hold` of ../program.ts.
package main

import (
	"bytes"
	"context"
	"database/sql"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	_ "github.com/lib/pq"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

var (
	pool    *sql.DB
	held    sync.Map
	garbage []byte
)

// acquire takes the resource and returns the function that releases it.
func acquire(kind string, size int) (func(), error) {
	switch kind {
	case "memory":
		block := bytes.Repeat([]byte{1}, size*1024)
		return func() { clear(block) }, nil
	case "descriptor":
		socket, err := net.ListenPacket("udp", "127.0.0.1:0")
		return func() { socket.Close() }, err
	}
	deadline, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	connection, err := pool.Conn(deadline)
	return func() { connection.Close() }, err
}

func serve(response http.ResponseWriter, request *http.Request) {
	garbage = bytes.Repeat([]byte{1}, 300*1024)
	kind, key := request.FormValue("kind"), request.FormValue("key")
	if kind == "" {
		return
	}
	size, _ := strconv.Atoi(request.FormValue("size"))
	ttl, _ := strconv.Atoi(request.FormValue("ttlS"))
	release, err := acquire(kind, size)
	if err != nil {
		http.Error(response, err.Error(), 500)
		return
	}
	held.Store(key, release)
	time.AfterFunc(time.Duration(ttl)*time.Second, func() {
		if release, ok := held.LoadAndDelete(key); ok {
			release.(func())()
		}
	})
}

func main() {
	if size, _ := strconv.Atoi(os.Getenv("POOL")); size > 0 {
		pool, _ = sql.Open("postgres", "sslmode=disable user=postgres host="+os.Getenv("DATABASE"))
		pool.SetMaxOpenConns(size)
		pool.SetMaxIdleConns(size)
		prometheus.MustRegister(collectors.NewDBStatsCollector(pool, "app"))
	}
	requests := promauto.NewCounterVec(prometheus.CounterOpts{Name: "http_requests_total"}, []string{"code"})
	http.Handle("/metrics", promhttp.Handler())
	http.Handle("/request", promhttp.InstrumentHandlerCounter(requests, http.HandlerFunc(serve)))
	http.HandleFunc("/job", serve)
	log.Fatal(http.ListenAndServe(":8000", nil))
}
