// Inside does what its first argument or else the name of its image says, and prints what it finds.
package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"example.com/operators/kube"
)

var ctx = kube.Context()

func main() {
	log.SetFlags(0)
	map[string]func(){
		"look": look, "impersonate": impersonate, "outside": goOutside, "list": listOften, "stay": stay, "write": write, "race": race,
		"post": post, "watch": watchOften, "lead": lead, "admit": admit, "convert": convert, "sorted": sorted, "unsorted": unsorted,
		"idle": func() {}, "quit": func() { log.Fatal("no licence") },
	}[os.Args[min(1, len(os.Args)-1)]]()
	<-ctx.Done()
}

const configMaps = "/api/v1/namespaces/default/configmaps"

// status returns the status of a GET, or its error.
func status(ctx context.Context, path string) string {
	code, _, err := kube.Send(ctx, "GET "+path, "", "")
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(code)
}

// create creates a ConfigMap with one value, also after SIGTERM.
func create(name, key, value string) {
	body := fmt.Sprintf(`{"metadata":{"name":%q},"data":{%q:%q}}`, name, key, value)
	if _, err := kube.Do(context.Background(), "POST "+configMaps, body); err != nil {
		log.Fatal(err)
	}
}

func look() {
	fmt.Println("args", os.Args)
	fmt.Println("env", os.Getenv("MODE"), os.Getenv("HOSTNAME") == os.Getenv("POD"), os.Getenv("KUBERNETES_SERVICE_PORT"),
		os.Getenv("OF_THE_USER")+os.Getenv("LD_PRELOAD")+"none", os.Getenv("KUBECONFIG"), os.Getenv("HOME"))
	time.Sleep(time.Minute)
	fmt.Print("later") // The line has no end.
}

// impersonate relies on the role edit, which may impersonate the service accounts of its namespace. The account default may do nothing.
func impersonate() {
	fmt.Println("plain", status(ctx, configMaps), status(ctx, "/api/v1/nodes"))
	create("mine", "a", "b")
	for _, user := range []string{"system:serviceaccount:default:operator", "system:serviceaccount:default:default", "root"} {
		if kube.Header.Set("Impersonate-User", user); user == "root" {
			kube.Header.Set("Impersonate-Group", "system:masters")
		}
		fmt.Println("as", user, status(ctx, configMaps))
	}
}

// goOutside tries to reach the test's own listener.
func goOutside() {
	_, err := net.Dial("tcp", os.Args[2])
	fmt.Println("refused", errors.Is(err, syscall.ECONNREFUSED))
}

// listOften prints each change of what a request every five seconds leads to.
func listOften() {
	for last := ""; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		if now := status(ctx, configMaps); now != last {
			last = now
			fmt.Println("list", now)
		}
	}
}

// stay goes on after SIGTERM.
func stay() {
	<-ctx.Done()
	for i := 0; ; i++ {
		fmt.Println("terminating for", i)
		time.Sleep(time.Second)
	}
}

// write creates a ConfigMap after 7 minutes, and another at SIGTERM.
func write() {
	time.Sleep(7 * time.Minute)
	create("late", "at", time.Now().Format(time.RFC3339Nano))
	<-ctx.Done()
	create("goodbye", "a", "b")
}

func names() map[string]bool {
	all := map[string]bool{}
	for i := range 20 {
		all[fmt.Sprint(i)] = true
	}
	return all
}

// race creates ConfigMaps at one instant, from goroutines that it starts in the order of a map.
func race() {
	var group sync.WaitGroup
	for name := range names() {
		group.Go(func() { create(name, "a", "b") })
	}
	group.Wait()
}

func sorted() { create("list", "names", strings.Join(slices.Sorted(maps.Keys(names())), ",")) }

// unsorted lets the host decide the order, by the ID of a thread.
func unsorted() {
	all := slices.Sorted(maps.Keys(names()))
	rand.New(rand.NewPCG(uint64(syscall.Gettid()), 0)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	create("list", "names", strings.Join(all, ","))
}

// post waits for the duration in its second argument. Each three further ones are a path, a content type and a body in base64.
func post() {
	pause, _ := time.ParseDuration(os.Args[2])
	time.Sleep(pause)
	for request := range slices.Chunk(os.Args[3:], 3) {
		body, _ := base64.StdEncoding.DecodeString(request[2])
		code, _, err := kube.Send(ctx, "POST "+request[0], request[1], string(body))
		fmt.Println("posted", code, err)
	}
}

// watchOften watches like a reflector. It prints how each watch has ended, by the errors that client-go tells apart.
func watchOften() {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		const request = "GET %s?allowWatchBookmarks=true&timeout=%ds&timeoutSeconds=%[2]d&watch=true"
		began := time.Now()
		_, _, err := kube.Send(ctx, fmt.Sprintf(request, configMaps, 300+rand.IntN(300)), "", "")
		failure, _ := errors.AsType[net.Error](err)
		switch took := time.Since(began); {
		case err == nil:
			fmt.Println("ended in time:", took >= 5*time.Minute && took < 10*time.Minute+time.Second)
		case errors.Is(err, syscall.ECONNREFUSED):
			fmt.Println("refused")
		case strings.Contains(err.Error(), "http2: client connection lost"):
			fmt.Println("lost")
		case errors.Is(err, syscall.ECONNRESET):
			fmt.Println("reset")
		case failure != nil && failure.Timeout():
			fmt.Println("timed out")
		default:
			fmt.Println(err)
		}
	}
}

// lead renews a Lease every 2 s, and exits if it could not for 10 s, as the leader of controller-runtime does.
func lead() {
	const (
		request = "PATCH /apis/coordination.k8s.io/v1/namespaces/default/leases/leader?fieldManager=leader"
		lease   = `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "leader"}, "spec": {"renewTime": %q}}`
	)
	for renewed, leads := time.Now(), false; ctx.Err() == nil; time.Sleep(2 * time.Second) {
		attempt, cancel := context.WithTimeout(ctx, 5*time.Second)
		_, err := kube.Do(attempt, request, fmt.Sprintf(lease, time.Now().Format("2006-01-02T15:04:05.000000Z07:00")))
		cancel()
		switch {
		case err == nil:
			if renewed = time.Now(); !leads {
				leads = true
				fmt.Println("leads")
			}
		case leads && time.Since(renewed) > 10*time.Second:
			log.Fatal("has lost its lease")
		}
	}
}

// admit listens after 30 s. Its webhook takes 2 s, and labels a Secret with the status of a request of its own.
func admit() {
	time.Sleep(30 * time.Second)
	kube.Webhook("/panic", func(context.Context, *kube.Review) string { panic("no such field") })
	kube.Webhook("/mutate", func(ctx context.Context, _ *kube.Review) string {
		time.Sleep(2 * time.Second)
		patch := fmt.Appendf(nil, `[{"op": "add", "path": "/metadata/labels", "value": {"status": %q}}]`, status(ctx, configMaps))
		return fmt.Sprintf(`"allowed": true, "patchType": "JSONPatch", "patch": %q`, base64.StdEncoding.EncodeToString(patch))
	})
	kube.ServeWebhooks(":9443")
}

// convert renames the field size of v1 to replicas.
func convert() {
	kube.Webhook("/convert", func(_ context.Context, r *kube.Review) string {
		rename := strings.NewReplacer(`"example.com/v1"`, `"example.com/v2"`, `"size"`, `"replicas"`)
		if r.Request.DesiredAPIVersion == "example.com/v1" {
			rename = strings.NewReplacer(`"example.com/v2"`, `"example.com/v1"`, `"replicas"`, `"size"`)
		}
		objects, _ := json.Marshal(r.Request.Objects)
		return `"result": {"status": "Success"}, "convertedObjects": ` + rename.Replace(string(objects))
	})
	kube.ServeWebhooks(":9443")
}
