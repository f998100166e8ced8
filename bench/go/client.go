package main

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	filesPerDirectory = 16
	replication       = 3
	blockBytes        = 128 << 20
	completePause     = 20 * time.Millisecond
)

// No client causes these exceptions if the namenode has the state that it has acknowledged.
var impossibleExceptions = []string{
	"FileNotFoundException", "FileAlreadyExistsException", "AlreadyBeingCreatedException", "LeaseExpiredException", "AccessControlException",
}

// client is the only one to change its directories, so it knows the correct response to each of its reads.
type client struct {
	name        string
	random      *rand.Rand
	connection  *connection // only for the current operation
	directories []*directory
	files       []*file
	created     int
	// The target of the next read: the file that was changed last, or its former name.
	changed *file
}

// operation returns the directory in which it has worked.
type operation func(*client) (*directory, error)

// perform counts an error. The state of the directory is then unknown, so the client never uses it again.
func (c *client) perform(do operation) {
	d, err := do(c)
	if err == nil {
		return
	}
	if _, isMismatch := err.(mismatch); isMismatch || slices.Contains(impossibleExceptions, exceptionClass(err)) {
		wrong.add("%s at %s: %v", d.path, namenodes[c.connection.current], err)
	} else {
		failed.add("%s at %s: %v", d.path, namenodes[c.connection.current], err)
	}
	c.directories = slices.DeleteFunc(c.directories, func(other *directory) bool { return other == d })
	c.files = slices.DeleteFunc(c.files, func(f *file) bool { return f.directory == d })
	c.created += filesPerDirectory - c.created%filesPerDirectory
	c.changed = nil
}

// mix has the shares of Spotify's trace, in table 1 of the HopsFS paper (FAST 2017). Its addBlock calls are a part of `create`.
func mix(c *client) (*directory, error) {
	share := c.random.Float64() * 98.5
	for _, kind := range mixPercentages {
		if share -= kind.percent; share < 0 {
			return kind.do(c)
		}
	}
	return chmod(c)
}

var (
	open           = reading((*client).open)
	stat           = reading((*client).stat)
	list           = reading(func(c *client, f *file) error { return c.list(f.directory, f == c.changed) })
	chmod          = changing((*client).chmod)
	mixPercentages = []struct {
		do      operation
		percent float64
	}{{open, 68.73}, {stat, 17}, {list, 9}, {changing((*client).rename), 1.3}, {create, 1.2}, {changing((*client).delete), 0.75}}
)

func changing(change func(*client, *file) error) operation {
	return func(c *client) (*directory, error) {
		if len(c.files) == 0 {
			return create(c)
		}
		f := c.files[c.random.IntN(len(c.files))]
		return f.directory, change(c, f)
	}
}

func reading(read func(*client, *file) error) operation {
	ofRandomFile := changing(read)
	return func(c *client) (*directory, error) {
		f := c.changed
		if f == nil {
			return ofRandomFile(c)
		}
		err := read(c, f)
		c.changed = nil
		return f.directory, err
	}
}

// create writes a file. As in the trace, its path has seven components.
func create(c *client) (*directory, error) {
	if c.created%filesPerDirectory == 0 {
		day := c.created / filesPerDirectory
		c.directories = append(c.directories, &directory{path: fmt.Sprintf("%s/warehouse/%s/table/month=%d/day=%d", root, c.name, day/16, day)})
	}
	d := c.directories[len(c.directories)-1]
	f := &file{directory: d, name: fmt.Sprintf("part-%02d-c000.snappy.parquet", c.created%filesPerDirectory), permission: 0o644}
	c.created++
	if err := c.write(f); err != nil {
		return d, err
	}
	d.files, c.files, c.changed = append(d.files, f), append(c.files, f), f
	return d, nil
}

func (c *client) write(f *file) error {
	const createFlag = 1
	path := f.path()
	request := newMessage().text(1, path).bytes(2, newMessage().number(1, f.permission)).text(3, c.name)
	response, err := c.connection.call("create", request.number(4, createFlag).number(5, 1).number(6, replication).number(7, blockBytes))
	if err != nil {
		return err
	}
	f.id = response.get(1).getNumber(13)
	if response, err = c.connection.call("addBlock", newMessage().text(1, path).text(2, c.name).number(5, f.id)); err != nil {
		return err
	}
	located := response.get(1)
	f.block = decodeBlock(located.get(1))
	f.block.length = 1 + c.random.Uint64N(1<<20)
	for field, target := range located.fields() {
		if field == 3 {
			d := datanodes[string(target.bytes.get(1).get(3))]
			if d == nil {
				return errors.New("the cluster has other datanodes than those of this program")
			}
			f.datanodes = append(f.datanodes, d)
		}
	}
	last := newMessage().bytes(1, located.get(1).get(1)).number(2, f.block.id).number(3, f.block.generationStamp).number(4, f.block.length)
	if err := c.checkWriter(f.datanodes, last); err != nil {
		return err
	}
	// Hadoop's client would call `complete` at once, and again after 400 ms if the active namenode still lacks the reports.
	var reported sync.WaitGroup
	for _, d := range f.datanodes {
		d.add(f.block, &reported)
	}
	reported.Wait()
	request = newMessage().text(1, path).text(2, c.name).bytes(3, last).number(4, f.id)
	// Apache processes incremental reports after its response, so the first attempt may be too early.
	for start := time.Now(); time.Since(start) < retryPeriod; time.Sleep(completePause) {
		if response, err = c.connection.call("complete", request); err != nil || response.getNumber(1) == 1 {
			return err
		}
	}
	return fmt.Errorf("%s does not become complete", f.name)
}

// checkWriter makes the checks of a pipeline's datanodes, at the same time.
func (c *client) checkWriter(pipeline []*datanode, extended message) error {
	if !*usesTokens || !pipeline[0].isRfs {
		return nil
	}
	results := make(chan error)
	for _, d := range pipeline {
		go func() { results <- d.checkWriter(extended, c.connection.user) }()
	}
	var err error
	for range pipeline {
		err = cmp.Or(<-results, err)
	}
	return err
}

func (c *client) open(f *file) error {
	response, err := c.connection.call("getBlockLocations", newMessage().text(1, f.path()).number(2, 0).number(3, 10*blockBytes))
	switch {
	case f.isDeleted && exceptionClass(err) == "FileNotFoundException":
		return nil
	case err != nil:
		return err
	case f.isDeleted:
		return mismatchf("%s can still be opened", f.name)
	}
	return f.checkLocations(response.get(1), *usesTokens)
}

func (c *client) stat(f *file) error {
	response, err := c.connection.call("getFileInfo", newMessage().text(1, f.path()))
	switch {
	case err != nil || f.isDeleted && response.get(1) == nil:
		return err
	case f.isDeleted:
		return mismatchf("%s still exists", f.name)
	}
	return f.checkStatus(response.get(1))
}

func (c *client) list(d *directory, needsLocations bool) error {
	var flag uint64
	if needsLocations {
		flag = 1
	}
	response, err := c.connection.call("getListing", newMessage().text(1, d.path).text(2, "").number(3, flag))
	if err != nil {
		return err
	}
	return d.checkListing(response.get(1), needsLocations)
}

// rename keeps the beginning of the name, and so the order of the directory.
func (c *client) rename(f *file) error {
	former := &file{directory: f.directory, name: f.name, isDeleted: true}
	f.name = fmt.Sprintf("%s%08x.parquet", f.name[:len("part-00-")], c.random.Uint32())
	c.changed = []*file{f, former}[c.random.IntN(2)]
	return c.callForTrue("rename", newMessage().text(1, former.path()).text(2, f.path()))
}

func (c *client) delete(f *file) error {
	isSame := func(other *file) bool { return other == f }
	c.files, f.directory.files = slices.DeleteFunc(c.files, isSame), slices.DeleteFunc(f.directory.files, isSame)
	f.isDeleted, c.changed = true, f
	err := c.callForTrue("delete", newMessage().text(1, f.path()).number(2, 0))
	for _, d := range f.datanodes {
		d.remove(f.block)
	}
	return err
}

func (c *client) chmod(f *file) error {
	f.permission, c.changed = 0o600|(f.permission+1)&0o77, f
	_, err := c.connection.call("setPermission", newMessage().text(1, f.path()).bytes(2, newMessage().number(1, f.permission)))
	return err
}

func (c *client) callForTrue(method string, request message) error {
	response, err := c.connection.call(method, request)
	if err == nil && response.getNumber(1) != 1 {
		return mismatchf("%s has returned false", method)
	}
	return err
}
