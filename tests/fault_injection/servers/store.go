// examples/small_store.py in Go: n1 has all data, and the others forward to it over gRPC.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/golang/protobuf/ptypes/wrappers"
	"google.golang.org/grpc"
)

var lock sync.Mutex

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func execute(words []string) string {
	lock.Lock()
	defer lock.Unlock()
	path := os.Getenv("QUORATE_DATA") + "/" + strings.ReplaceAll(words[1], "/", "-")
	found, _ := os.ReadFile(path)
	if words[0] == "GET" {
		return "OK " + string(found)
	}
	if words[0] == "CAS" && string(found) != words[2] {
		return "OTHER " + string(found)
	}
	must("", os.WriteFile(path+".new", []byte(words[len(words)-1]), 0o600))
	return must("OK", os.Rename(path+".new", path))
}

func servePeer(_ any, stream grpc.ServerStream) error {
	var line wrappers.StringValue
	if err := stream.RecvMsg(&line); err != nil {
		return err
	}
	return stream.SendMsg(&wrappers.StringValue{Value: execute(strings.Fields(line.Value))})
}

func serveClient(client net.Conn, primary *grpc.ClientConn) {
	defer client.Close()
	for lines := bufio.NewScanner(client); lines.Scan(); {
		limited, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
		answer := wrappers.StringValue{Value: "UNKNOWN"}
		err := primary.Invoke(limited, "/store/execute", &wrappers.StringValue{Value: lines.Text()}, &answer)
		cancel()
		log.Println(time.Now(), rand.Int(), lines.Text(), err)
		fmt.Fprintln(client, answer.Value)
	}
}

func main() {
	address := strings.Split(os.Getenv("QUORATE_PEERS"), ",")[0]
	if os.Getenv("QUORATE_NODE") == "n1" {
		go grpc.NewServer(grpc.UnknownServiceHandler(servePeer)).Serve(must(net.Listen("tcp", address)))
	}
	primary := must(grpc.Dial(address, grpc.WithInsecure()))
	for listener := must(net.Listen("tcp", os.Getenv("QUORATE_ADDRESS"))); ; {
		go serveClient(must(listener.Accept()), primary)
	}
}
