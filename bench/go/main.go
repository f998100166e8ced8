// Capacity loads the namenodes of rfs or Apache HDFS as a large cluster does, and checks every response. Many clients make one call at
// a time, and datanodes without data report each replica to every namenode. The cluster must have no other datanodes.
//
// Each line of the input is a command, and gets a `result` as a line of JSON:
//
//	fill FILES                                  creates this many files
//	mix|files|open|stat|list SECONDS [CLIENTS]  runs a load
//	verify                                      lists every directory with locations
//
// A client uses another connection for each operation, and its first read after a change is of the changed file. The exit status is 1
// if any response was wrong.
//
// The clients and datanodes of bench/src are not used here, because they need about as much CPU time as the namenode that they call.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/user"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// The clients are not the superuser, whose permissions no namenode checks.
const clientUser = "nobody"

var (
	addresses     = flag.String("namenodes", "127.0.0.1:8020", "RPC addresses, separated by commas; the connections are spread over them")
	clientCount   = flag.Int("clients", 1000, "number of clients")
	datanodeCount = flag.Int("datanodes", 100, "number of datanodes")
	usesTokens    = flag.Bool("tokens", false, "log in with a delegation token, and require block tokens")
	timeout       = flag.Duration("timeout", 30*time.Second, "time after which a call is retried at the next namenode")

	loads     = map[string]operation{"mix": mix, "files": create, "open": open, "stat": stat, "list": list}
	root      = fmt.Sprint("/capacity-", time.Now().UnixMilli())
	superuser string
	namenodes []string
	datanodes = map[string]*datanode{} // by UUID

	wrong, failed, retried tally
)

// tally counts events, and describes the first few.
type tally struct {
	lock   sync.Mutex
	events events
}

type events struct {
	Count    int      `json:"count"`
	Examples []string `json:"examples,omitempty"`
}

func (t *tally) add(format string, a ...any) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if t.events.Count++; t.events.Count <= 5 {
		t.events.Examples = append(t.events.Examples, fmt.Sprintf(format, a...))
	}
}

func (t *tally) take() (taken events) {
	t.lock.Lock()
	defer t.lock.Unlock()
	taken, t.events = t.events, events{}
	return taken
}

// result is described by CapacityResult in bench/src/capacity/generator.ts.
type result struct {
	Count      int     `json:"count"`
	Seconds    float64 `json:"seconds"`
	P50Ms      float64 `json:"p50Ms"`
	P99Ms      float64 `json:"p99Ms"`
	MaxMs      float64 `json:"maxMs"`
	CPUSeconds float64 `json:"cpuSeconds"`
	Wrong      events  `json:"wrong"`
	Failed     events  `json:"failed"`
	Retried    events  `json:"retried"`
}

func main() {
	flag.Parse()
	namenodes = strings.Split(*addresses, ",")
	self, err := user.Current()
	exitOn(err)
	superuser = self.Username
	for index := range *datanodeCount {
		d := startDatanode(index)
		datanodes[d.uuid] = d
	}
	connections := connect(*clientCount + 1)
	clients := make([]*client, *clientCount)
	for index := range clients {
		clients[index] = &client{name: fmt.Sprint("task-", index), random: rand.New(rand.NewPCG(uint64(index), 0))}
	}
	status := 0
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		count, plan := parseCommand(lines.Text())
		outcome := run(clients[:count], connections[:count+1], plan)
		exitOn(json.NewEncoder(os.Stdout).Encode(outcome))
		if outcome.Wrong.Count > 0 {
			status = 1
		}
	}
	os.Exit(status)
}

// connect creates the root directory, and opens the connections of the clients.
func connect(count int) []*connection {
	call := func(c *connection, method string, request message) message {
		response, err := c.call(method, request)
		exitOn(err)
		return response
	}
	admin := newConnection(clientProtocol, superuser, 0)
	call(admin, "mkdirs", newMessage().text(1, root).bytes(2, newMessage().number(1, 0o777)).number(3, 1))
	var token message
	if *usesTokens {
		token = call(newConnection(clientProtocol, clientUser, 0), "getDelegationToken", newMessage().text(1, superuser)).get(1)
		if token == nil {
			log.Fatal("the namenode issues no delegation tokens")
		}
	}
	connections := make([]*connection, count)
	for index := range connections {
		connections[index] = newConnection(clientProtocol, clientUser, index%len(namenodes))
		connections[index].token = token
		call(connections[index], "getFileInfo", newMessage().text(1, root))
	}
	return connections
}

// plan passes the operations of one client to `perform`.
type plan func(c *client, perform func(operation))

// parseCommand returns how many clients take part, and what they do.
func parseCommand(line string) (int, plan) {
	name, amount, count := "", 0.0, *clientCount
	words, _ := fmt.Sscan(line, &name, &amount, &count)
	switch {
	case name == "fill" && words == 2:
		return count, func(_ *client, perform func(operation)) {
			for made := 0; made < int(amount); made += count {
				perform(create)
			}
		}
	case name == "verify" && words == 1:
		return count, func(c *client, perform func(operation)) {
			for _, d := range slices.Clone(c.directories) {
				perform(func(c *client) (*directory, error) { return d, c.list(d, true) })
			}
		}
	case loads[name] == nil || words < 2 || count < 1 || count > *clientCount:
		log.Fatalf("invalid command: %s", line)
	}
	load, end := loads[name], time.Now().Add(time.Duration(amount*float64(time.Second)))
	return count, func(_ *client, perform func(operation)) {
		for time.Now().Before(end) {
			perform(load)
		}
	}
}

// run needs one connection more than clients: a client leaves its connection after each operation, and takes the idle one.
func run(clients []*client, connections []*connection, operations plan) result {
	var lock sync.Mutex
	var group sync.WaitGroup
	idle := connections[len(clients)]
	latencies := make([][]time.Duration, len(clients))
	start, cpuBefore := time.Now(), cpuTime()
	for index, c := range clients {
		c.connection = connections[index]
		group.Add(1)
		go func() {
			defer group.Done()
			operations(c, func(do operation) {
				began := time.Now()
				c.perform(do)
				latencies[index] = append(latencies[index], time.Since(began))
				lock.Lock()
				c.connection, idle = idle, c.connection
				lock.Unlock()
			})
		}()
	}
	group.Wait()
	outcome := result{Seconds: time.Since(start).Seconds(), CPUSeconds: (cpuTime() - cpuBefore).Seconds()}
	outcome.Wrong, outcome.Failed, outcome.Retried = wrong.take(), failed.take(), retried.take()
	all := slices.Concat(latencies...)
	if outcome.Count = len(all); outcome.Count > 0 {
		slices.Sort(all)
		quantileMs := func(share float64) float64 { return all[int(share*float64(len(all)-1))].Seconds() * 1000 }
		outcome.P50Ms, outcome.P99Ms, outcome.MaxMs = quantileMs(0.5), quantileMs(0.99), quantileMs(1)
	}
	return outcome
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	exitOn(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
