// Goroutines, a map, the garbage collector and HTTP. The argument is the other node.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime"
	"time"
)

func order(w http.ResponseWriter, _ *http.Request) {
	names := make(chan string)
	for name := range map[string]bool{"a": true, "b": true, "c": true} {
		go func(name string) { names <- name }(name)
	}
	runtime.GC()
	fmt.Fprint(w, <-names, <-names, <-names)
}

func main() {
	go func() {
		for ; ; time.Sleep(time.Second) {
			fmt.Println(http.ListenAndServe(":7000", http.HandlerFunc(order)))
		}
	}()
	client := http.Client{Timeout: time.Second}
	for range time.Tick(200 * time.Millisecond) {
		if answer, err := client.Get("http://" + os.Args[1] + ":7000"); err == nil {
			heard, _ := io.ReadAll(answer.Body)
			answer.Body.Close()
			fmt.Printf("heard %s\n", heard)
		}
	}
}
