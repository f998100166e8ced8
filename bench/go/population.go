package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// population has all clients of the commands with one number of users. Client i belongs to user i modulo that number.
type population struct {
	clients []*client
	// One for each client, and then a spare one for each user.
	connections []*connection
	users       int
}

var populations = map[int]*population{}

// populationOf creates the clients and their connections at the first call with this number of users.
func populationOf(users int) *population {
	if known := populations[users]; known != nil {
		return known
	}
	p := &population{users: users}
	for index := range *clientCount {
		name := fmt.Sprintf("task-%d-%d", users, index)
		p.clients = append(p.clients, &client{name: name, random: rand.New(rand.NewPCG(uint64(index), 0))})
	}
	tokens := make([]message, users)
	for index := range *clientCount + users {
		user := index % users
		// The clients are not the superuser, whose permissions no namenode checks.
		c := newConnection(clientProtocol, fmt.Sprint("user-", user), index/users%servingCount)
		if *usesTokens && tokens[user] == nil {
			tokens[user] = fetchToken(c.user)
		}
		c.token = tokens[user]
		c.mustCall("getFileInfo", newMessage().text(1, root))
		p.connections = append(p.connections, c)
	}
	populations[users] = p
	return p
}

func fetchToken(user string) message {
	token := newConnection(clientProtocol, user, 0).mustCall("getDelegationToken", newMessage().text(1, superuser)).get(1)
	if token == nil {
		exitOn(fmt.Errorf("the namenode issues no delegation token for %s", user))
	}
	return token
}

// run executes a plan on the first `count` clients. A client leaves its connection after each operation, and takes its user's idle one.
func (p *population) run(count int, operations plan) result {
	var lock sync.Mutex
	var group sync.WaitGroup
	used := p.connections[:count+p.users]
	idle := make([]*connection, p.users)
	for index := count; index < len(used); index++ {
		idle[index%p.users] = used[index]
	}
	latencies := make([][]time.Duration, count)
	loads := make([]namenodeLoad, servingCount)
	start, cpuBefore := time.Now(), cpuTime()
	for index, c := range p.clients[:count] {
		c.connection = used[index]
		group.Add(1)
		go func() {
			defer group.Done()
			operations(c, func(do operation) {
				began := time.Now()
				c.perform(do)
				latency := time.Since(began)
				latencies[index] = append(latencies[index], latency)
				lock.Lock()
				loads[c.connection.home].operations++
				loads[c.connection.home].busy += latency
				c.connection, idle[index%p.users] = idle[index%p.users], c.connection
				lock.Unlock()
			})
		}()
	}
	group.Wait()
	outcome := result{Seconds: time.Since(start).Seconds(), Evenness: evenness(loads)}
	// The namenodes' work for the last reports belongs to this command.
	for _, d := range datanodes {
		d.awaitReports()
	}
	outcome.CPUSeconds = (cpuTime() - cpuBefore).Seconds()
	outcome.WriterChecks = writerChecks.Swap(0)
	outcome.WriterCheckCalls = writerCheckCalls.Swap(0)
	outcome.Wrong, outcome.Failed, outcome.Retried = wrong.take(), failed.take(), retried.take()
	all := slices.Concat(latencies...)
	if outcome.Count = len(all); outcome.Count > 0 {
		slices.Sort(all)
		quantileMs := func(share float64) float64 { return all[int(share*float64(len(all)-1))].Seconds() * 1000 }
		outcome.P50Ms, outcome.P99Ms, outcome.MaxMs = quantileMs(0.5), quantileMs(0.99), quantileMs(1)
	}
	return outcome
}

// namenodeLoad counts the operations on the connections to one namenode, and adds up their latencies.
type namenodeLoad struct {
	operations int
	busy       time.Duration
}

// evenness is the rate of a client at the slowest namenode, divided by that at the fastest.
func evenness(loads []namenodeLoad) float64 {
	var rates []float64
	for _, load := range loads {
		if load.operations > 0 {
			rates = append(rates, float64(load.operations)/load.busy.Seconds())
		}
	}
	if len(rates) == 0 {
		return 1
	}
	return slices.Min(rates) / slices.Max(rates)
}
