package main

import (
	"errors"
	"sync"
	"time"
)

// writerChecker makes the calls that block tokens cause on an rfs datanode: before it finalizes a replica, it asks a namenode whether the
// user is still writing the block. As there, the concurrent calls to a namenode share one connection.
type writerChecker struct {
	newConnection func() *connection
	// The lock guards the fields below, and sending.
	lock       sync.Mutex
	connection *connection // nil while disconnected
	pending    map[int32]chan writerStatus
}

// writerStatus is an RfsWriterStatusProto, or an error.
type writerStatus struct {
	value uint64
	err   error
}

// checkWriter asks the active namenode, and after an error the next ones. `extended` is an ExtendedBlockProto.
func (d *datanode) checkWriter(extended message, user string) error {
	const writing = 1
	request, start := newMessage().bytes(1, extended).text(2, user), time.Now()
	for next := d.activeNamenode(); ; next = (next + 1) % len(d.actors) {
		status := <-d.actors[next].checker.send(request)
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

func (w *writerChecker) send(request message) <-chan writerStatus {
	w.lock.Lock()
	defer w.lock.Unlock()
	result := make(chan writerStatus, 1)
	if w.connection == nil {
		c := w.newConnection()
		if err := c.open(); err != nil {
			c.close()
			result <- writerStatus{err: err}
			return result
		}
		w.connection, w.pending = c, map[int32]chan writerStatus{}
		go w.receiveAll(c)
	}
	c := w.connection
	c.callID++
	w.pending[c.callID] = result
	if c.send(c.callID, 0, c.requestHeader("rfsCheckWriter"), request) != nil {
		// receiveAll then fails all pending calls.
		c.socket.Close()
	}
	return result
}

// receiveAll delivers responses until the connection fails, or has been idle for the timeout.
func (w *writerChecker) receiveAll(c *connection) {
	for isOpen := true; isOpen; {
		id, response, err := c.receive()
		w.lock.Lock()
		result := w.pending[id]
		if isOpen = err == nil || exceptionClass(err) != ""; isOpen && result == nil {
			wrong.add("a response to call %d, which is not pending", id)
			isOpen, err = false, errors.New("a response to another call")
		}
		if isOpen {
			delete(w.pending, id)
			result <- writerStatus{response.getNumber(1), err}
		} else {
			for _, result := range w.pending {
				result <- writerStatus{err: err}
			}
			c.close()
			w.connection = nil
		}
		w.lock.Unlock()
	}
}
