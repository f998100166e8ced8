// Capacity loads the namenodes of rfs or Apache HDFS as a large cluster does, and checks every response. Many clients make one call at
// a time, and datanodes without data report each replica to every namenode. The cluster must have no other datanodes.
//
// Each line of the input is a command, and gets a `result` as a line of JSON:
//
//	fill FILES [CLIENTS [USERS]]                        creates this many files
//	mix|files|open|stat|list SECONDS [CLIENTS [USERS]]  runs a load
//	verify [USERS]                                      lists every directory with locations
//
// Each number of users has its own clients and files. The users are named user-0, user-1 and so on.
//
// A client uses another connection for each operation, and its first read after a change is of the changed file. The exit status is 1
// if any response was wrong.
//
// The clients and datanodes of bench/src are not used here, because they need about as much CPU time as the namenode that they call.
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/user"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	addresses     = flag.String("namenodes", "127.0.0.1:8020", "RPC addresses, separated by commas")
	serving       = flag.Int("serving", 0, "spread the clients over this many of the first namenodes (default all)")
	clientCount   = flag.Int("clients", 1000, "number of clients")
	datanodeCount = flag.Int("datanodes", 100, "number of datanodes")
	usesTokens    = flag.Bool("tokens", false, "log in with a delegation token, and require block tokens")
	timeout       = flag.Duration("timeout", 30*time.Second, "time after which a call is retried at the next namenode")

	loads        = map[string]operation{"mix": mix, "files": create, "open": open, "stat": stat, "list": list}
	root         = fmt.Sprint("/capacity-", time.Now().UnixMilli())
	superuser    string
	namenodes    []string
	servingCount int
	datanodes    = map[string]*datanode{} // by UUID

	wrong, failed, retried tally
	writerChecks           atomic.Int64
	writerCheckCalls       atomic.Int64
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
	Count            int     `json:"count"`
	Seconds          float64 `json:"seconds"`
	P50Ms            float64 `json:"p50Ms"`
	P99Ms            float64 `json:"p99Ms"`
	MaxMs            float64 `json:"maxMs"`
	Evenness         float64 `json:"evenness"`
	WriterChecks     int64   `json:"writerChecks"`
	WriterCheckCalls int64   `json:"writerCheckCalls"`
	CPUSeconds       float64 `json:"cpuSeconds"`
	Wrong            events  `json:"wrong"`
	Failed           events  `json:"failed"`
	Retried          events  `json:"retried"`
}

func main() {
	flag.Parse()
	namenodes = strings.Split(*addresses, ",")
	servingCount = cmp.Or(*serving, len(namenodes))
	self, err := user.Current()
	exitOn(err)
	superuser = self.Username
	for index := range *datanodeCount {
		d := startDatanode(index)
		datanodes[d.uuid] = d
	}
	// All users create directories in the warehouse.
	request := newMessage().text(1, root+"/warehouse").bytes(2, newMessage().number(1, 0o777)).number(3, 1)
	newConnection(clientProtocol, superuser, 0).mustCall("mkdirs", request)
	status := 0
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		count, users, plan := parseCommand(lines.Text())
		outcome := populationOf(users).run(count, plan)
		exitOn(json.NewEncoder(os.Stdout).Encode(outcome))
		if outcome.Wrong.Count > 0 {
			status = 1
		}
	}
	os.Exit(status)
}

// plan passes the operations of one client to `perform`.
type plan func(c *client, perform func(operation))

// parseCommand returns how many clients and users take part, and what the clients do.
func parseCommand(line string) (count, users int, operations plan) {
	name, amount := "", 1.0
	count, users = *clientCount, 1
	words, _ := fmt.Sscan(line, &name, &amount, &count, &users)
	switch {
	case name == "verify" && words <= 2 && amount >= 1:
		return count, int(amount), func(c *client, perform func(operation)) {
			for _, d := range slices.Clone(c.directories) {
				perform(func(c *client) (*directory, error) { return d, c.list(d, true) })
			}
		}
	case name != "fill" && loads[name] == nil || words < 2 || count < 1 || count > *clientCount || users < 1:
		log.Fatalf("invalid command: %s", line)
	case name == "fill":
		return count, users, func(_ *client, perform func(operation)) {
			for made := 0; made < int(amount); made += count {
				perform(create)
			}
		}
	}
	// The time begins after the clients have connected.
	end := sync.OnceValue(func() time.Time { return time.Now().Add(time.Duration(amount * float64(time.Second))) })
	return count, users, func(_ *client, perform func(operation)) {
		for load := loads[name]; time.Now().Before(end()); {
			perform(load)
		}
	}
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
