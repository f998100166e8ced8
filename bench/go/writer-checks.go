package main

import (
	"errors"
	"slices"
	"sync"
	"time"
)

const (
	// As in the datanode's WriterCheckBatcher.
	maxWriterChecks    = 256
	maxWriterCheckWait = 250 * time.Millisecond
)

// writerChecker makes the calls that block tokens cause on an rfs datanode: before it finalizes a replica, it asks a namenode whether the
// user is still writing the block. As there, the checks that are requested during a call share the next one.
type writerChecker struct {
	newConnection func() *connection
	// The lock guards the fields below, and sending.
	lock       sync.Mutex
	connection *connection // nil while disconnected
	pending    map[int32][]writerCheck
	inFlight   int32 // the id of the latest batch's call, which has ended if it is not pending
	waiting    []writerCheck
	deadline   *time.Timer // set while checks are waiting
}

type writerCheck struct {
	request message // an RfsWriterCheckProto
	result  chan writerStatus
}

// writerStatus is an RfsWriterStatusProto, or an error.
type writerStatus struct {
	value uint64
	err   error
}

// checkWriter asks the active namenode, and after an error the next ones. `extended` is an ExtendedBlockProto.
func (d *datanode) checkWriter(extended message, user string) error {
	const writing, undecided = 1, 5
	request, start := newMessage().bytes(1, extended).text(2, user), time.Now()
	for next := d.activeNamenode(); ; next = (next + 1) % len(d.actors) {
		status := <-d.actors[next].checker.request(request)
		if status.value == undecided {
			status.err = errors.New("the status is undecided")
		}
		switch {
		case status.err == nil && status.value != writing:
			return mismatchf("the writer of block %d has status %d", extended.getNumber(2), status.value)
		case status.err == nil:
			writerChecks.Add(1)
			return nil
		case time.Since(start) > retryPeriod:
			return status.err
		}
		retried.add("rfsCheckWriter: %v", status.err)
		time.Sleep(retryPause)
	}
}

func (w *writerChecker) request(request message) <-chan writerStatus {
	w.lock.Lock()
	defer w.lock.Unlock()
	check := writerCheck{request, make(chan writerStatus, 1)}
	w.waiting = append(w.waiting, check)
	if w.pending[w.inFlight] == nil || len(w.waiting) == maxWriterChecks {
		w.flush()
	} else if w.deadline == nil {
		w.deadline = time.AfterFunc(maxWriterCheckWait, func() {
			w.lock.Lock()
			defer w.lock.Unlock()
			w.flush()
		})
	}
	return check.result
}

// flush sends the waiting checks. The caller holds the lock.
func (w *writerChecker) flush() {
	if w.deadline != nil {
		w.deadline.Stop()
	}
	batch := w.waiting
	w.waiting, w.deadline = nil, nil
	if len(batch) == 0 {
		return
	}
	if w.connection == nil {
		c := w.newConnection()
		if err := c.open(); err != nil {
			c.close()
			failChecks(batch, err)
			return
		}
		w.connection, w.pending = c, map[int32][]writerCheck{}
		go w.receiveAll(c)
	}
	w.send(batch)
	w.inFlight = w.connection.callID
}

func (w *writerChecker) send(batch []writerCheck) {
	request := slices.Clone(batch[0].request)
	for _, check := range batch[1:] {
		request = request.bytes(3, check.request)
	}
	c := w.connection
	c.callID++
	w.pending[c.callID] = batch
	writerCheckCalls.Add(1)
	if c.send(c.callID, 0, c.requestHeader("rfsCheckWriter"), request) != nil {
		// receiveAll then fails all pending calls.
		c.socket.Close()
	}
}

// receiveAll delivers responses until the connection fails, or has been idle for the timeout.
func (w *writerChecker) receiveAll(c *connection) {
	for isOpen := true; isOpen; {
		id, response, err := c.receive()
		w.lock.Lock()
		batch := w.pending[id]
		if isOpen = err == nil || exceptionClass(err) != ""; isOpen && batch == nil {
			wrong.add("a response to call %d, which is not pending", id)
			isOpen, err = false, errors.New("a response to another call")
		}
		if isOpen {
			delete(w.pending, id)
			w.deliver(batch, response, err)
		} else {
			for _, batch := range w.pending {
				failChecks(batch, err)
			}
			c.close()
			w.connection, w.pending = nil, nil
		}
		if w.pending[w.inFlight] == nil {
			w.flush()
		}
		w.lock.Unlock()
	}
}

func (w *writerChecker) deliver(batch []writerCheck, response message, err error) {
	if err != nil {
		failChecks(batch, err)
		return
	}
	for field, status := range response.fields() {
		if field == 1 || field == 2 {
			batch[0].result <- writerStatus{value: status.number}
			batch = batch[1:]
		}
	}
	// A namenode of release 1.0 serves only the first check of a call.
	for _, check := range batch {
		w.send([]writerCheck{check})
	}
}

func failChecks(batch []writerCheck, err error) {
	for _, check := range batch {
		check.result <- writerStatus{err: err}
	}
}
