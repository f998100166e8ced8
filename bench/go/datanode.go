package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	heartbeatInterval = 3 * time.Second
	reconnectPause    = 500 * time.Millisecond
	layoutVersion     = 1<<32 - 57
	capacityBytes     = 1 << 50
	registerCommand   = 5
	receivedBlock     = 2
	activeState       = 0
	rfsMemberField    = 1002
)

type block struct{ id, generationStamp, length uint64 }

// datanode stores no data, and ignores every command except the one to register again.
type datanode struct {
	ip     net.IP
	uuid   string
	actors []*actor
	isRfs  bool // whether the namenodes are those of rfs
	// The lock also guards `isRegistered`, `isActive` and `unreported` of the actors.
	lock     sync.Mutex
	replicas map[block]struct{}
}

// actor reports to one namenode. It makes one call at a time, and the replicas that arrive meanwhile share the next report.
type actor struct {
	*datanode
	connection   *connection
	wake         chan struct{}
	checker      writerChecker
	isRegistered bool
	isActive     bool // according to the last heartbeat
	unreported   []newReplica
	outstanding  sync.WaitGroup // counts the replicas in `unreported` and in the current call
}

type newReplica struct {
	block
	reported *sync.WaitGroup // nil if no client waits
}

// startDatanode returns when each namenode has the datanode's full report. Its identity depends only on `index`.
func startDatanode(index int) *datanode {
	d := &datanode{
		ip:       net.IPv4(127, 1, byte(index/200), byte(1+index%200)),
		uuid:     fmt.Sprintf("00000000-0000-4000-8000-%012d", index),
		replicas: map[block]struct{}{},
	}
	for namenode := range namenodes {
		connect := func() *connection {
			c := newConnection(datanodeProtocol, superuser, namenode)
			c.localIP = d.ip
			return c
		}
		a := &actor{datanode: d, connection: connect(), checker: writerChecker{newConnection: connect}, wake: make(chan struct{}, 1)}
		d.actors = append(d.actors, a)
		first, err := a.register()
		exitOn(err)
		d.isRfs = first.isRfs
		go a.run(first)
	}
	return d
}

// add stores a replica. `reported` counts the reports to an active namenode that have not been acknowledged yet.
func (d *datanode) add(b block, reported *sync.WaitGroup) {
	d.lock.Lock()
	defer d.lock.Unlock()
	d.replicas[b] = struct{}{}
	for _, a := range d.actors {
		if a.isRegistered {
			replica := newReplica{block: b}
			if a.isActive {
				replica.reported = reported
				reported.Add(1)
			}
			a.outstanding.Add(1)
			a.unreported = append(a.unreported, replica)
			select {
			case a.wake <- struct{}{}:
			default:
			}
		}
	}
}

// awaitReports returns when every namenode has acknowledged all replicas, or has failed. No replica may be added meanwhile.
func (d *datanode) awaitReports() {
	for _, a := range d.actors {
		a.outstanding.Wait()
	}
}

// activeNamenode returns the index of the active namenode, or 0 if none is known.
func (d *datanode) activeNamenode() int {
	d.lock.Lock()
	defer d.lock.Unlock()
	return max(0, slices.IndexFunc(d.actors, func(a *actor) bool { return a.isActive }))
}

func (d *datanode) remove(b block) {
	d.lock.Lock()
	defer d.lock.Unlock()
	delete(d.replicas, b)
}

// registration has the encoded parts that all calls after a registration repeat.
type registration struct {
	self, pool, storage, heartbeat message
	isRfs                          bool
}

// run registers again after every error, so that a restarted namenode learns all replicas.
func (a *actor) run(current registration) {
	for {
		retried.add("datanode %s: %v", a.ip, a.serve(current))
		for err := error(nil); ; {
			a.release(a.takeUnreported(false))
			a.connection.close()
			time.Sleep(reconnectPause)
			if current, err = a.register(); err == nil {
				break
			}
			retried.add("datanode %s: %v", a.ip, err)
		}
	}
}

func (a *actor) register() (r registration, err error) {
	version, err := a.connection.callOnce("versionRequest", nil)
	if err != nil {
		return r, err
	}
	namespace := version.get(1)
	r.isRfs = namespace.getNumber(rfsMemberField) != 0
	cluster, ip, storageID := namespace.get(4), a.ip.String(), "DS-"+a.uuid
	id := newMessage().text(1, ip).text(2, ip).text(3, a.uuid).number(4, 9866).number(5, 9864).number(6, 9867)
	layout := newMessage().number(1, layoutVersion).number(2, cluster.getNumber(2)).bytes(3, cluster.get(3)).number(4, cluster.getNumber(4))
	noKeys := newMessage().number(1, 0).number(2, 0).number(3, 0).bytes(4, newMessage().number(1, 0).number(2, 0))
	r.self = newMessage().bytes(1, id).bytes(2, layout).bytes(3, noKeys).bytes(4, namespace.get(5))
	r.pool = append(r.pool, namespace.get(3)...)
	r.storage = newMessage().text(1, storageID).number(2, 0).number(3, 1)
	usage := newMessage().text(1, storageID).number(3, capacityBytes).number(4, 0).number(5, capacityBytes).number(6, 0).bytes(7, r.storage)
	r.heartbeat = newMessage().bytes(1, r.self).bytes(2, usage)
	if _, err = a.connection.callOnce("registerDatanode", newMessage().bytes(1, r.self)); err != nil {
		return r, err
	}
	response, err := a.heartbeat(append(newMessage(), r.heartbeat...).number(9, 1))
	if err != nil {
		return r, err
	}
	context := newMessage().number(1, 1).number(2, 0).number(3, uint64(time.Now().UnixMicro())).number(4, response.getNumber(4))
	_, err = a.connection.callOnce("blockReport", newMessage().bytes(1, r.self).bytes(2, r.pool).bytes(3, a.beginReporting(r.storage)).bytes(4, context))
	return r, err
}

// beginReporting returns a StorageBlockReportProto in the format of BlockListAsLongs. Later replicas are reported incrementally.
func (a *actor) beginReporting(storage message) message {
	const finalized = 0
	a.lock.Lock()
	defer a.lock.Unlock()
	a.isRegistered = true
	var list []byte
	for b := range a.replicas {
		list = binary.AppendVarint(list, int64(b.id))
		list = append(binary.AppendUvarint(binary.AppendUvarint(list, b.length), b.generationStamp), finalized)
	}
	return newMessage().bytes(1, storage).number(3, uint64(len(a.replicas))).bytes(4, list)
}

// serve sends heartbeats and incremental reports until an error occurs.
func (a *actor) serve(r registration) (err error) {
	ticker := time.NewTicker(heartbeatInterval)
	defer ticker.Stop()
	for err == nil {
		select {
		case <-ticker.C:
			err = a.pollCommands(r)
		case <-a.wake:
			err = a.reportNewReplicas(r)
		}
	}
	return err
}

// heartbeat notes the role of the namenode, and returns the response.
func (a *actor) heartbeat(request message) (message, error) {
	response, err := a.connection.callOnce("sendHeartbeat", request)
	a.lock.Lock()
	defer a.lock.Unlock()
	a.isActive = err == nil && response.get(2).getNumber(1) == activeState
	return response, err
}

func (a *actor) pollCommands(r registration) error {
	response, err := a.heartbeat(r.heartbeat)
	for field, command := range response.fields() {
		if field == 1 && command.bytes.getNumber(1) == registerCommand {
			return errors.New("the namenode requests a registration")
		}
	}
	return err
}

func (a *actor) reportNewReplicas(r registration) error {
	batch := a.takeUnreported(true)
	if len(batch) == 0 {
		return nil
	}
	defer a.release(batch)
	report := newMessage().bytes(1, r.storage.get(1)).bytes(3, r.storage)
	for _, b := range batch {
		encoded := newMessage().number(1, b.id).number(2, b.generationStamp).number(3, b.length)
		report = report.bytes(2, newMessage().bytes(1, encoded).number(3, receivedBlock))
	}
	_, err := a.connection.callOnce("blockReceivedAndDeleted", newMessage().bytes(1, r.self).bytes(2, r.pool).bytes(3, report))
	return err
}

func (a *actor) takeUnreported(staysRegistered bool) (batch []newReplica) {
	a.lock.Lock()
	defer a.lock.Unlock()
	batch, a.unreported, a.isRegistered = a.unreported, nil, staysRegistered
	a.isActive = a.isActive && staysRegistered
	return batch
}

func (a *actor) release(batch []newReplica) {
	for _, replica := range batch {
		if replica.reported != nil {
			replica.reported.Done()
		}
		a.outstanding.Done()
	}
}
