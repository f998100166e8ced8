package main

import (
	"fmt"
	"slices"
)

// file is what the acknowledged changes have made of a file, which has one block.
type file struct {
	directory      *directory
	name           string
	id, permission uint64
	block          block
	datanodes      []*datanode
	isDeleted      bool
}

type directory struct {
	path  string
	files []*file // sorted by name
}

func (f *file) path() string { return f.directory.path + "/" + f.name }

// mismatch is the error for a response that contradicts an acknowledged change.
type mismatch string

func (m mismatch) Error() string { return string(m) }

func mismatchf(format string, a ...any) error { return mismatch(fmt.Sprintf(format, a...)) }

// checkStatus checks an HdfsFileStatusProto.
func (f *file) checkStatus(status message) error {
	var length, permission, id uint64
	for field, found := range status.fields() {
		switch field {
		case 3:
			length = found.number
		case 4:
			permission = found.bytes.getNumber(1)
		case 13:
			id = found.number
		}
	}
	if id != f.id || length != f.block.length || permission != f.permission {
		return mismatchf("%s has id %d, length %d and mode %o instead of %d, %d and %o", f.name, id, length, permission, f.id, f.block.length, f.permission)
	}
	return nil
}

// checkLocations checks a LocatedBlocksProto. As in HDFS, only those for a reader have block tokens, and not those of a listing.
func (f *file) checkLocations(located message, needsToken bool) error {
	blocks := 0
	for field, found := range located.fields() {
		if field == 2 {
			blocks++
		}
		if isLastBlock := field == 4; field == 2 || isLastBlock {
			if err := f.checkBlock(found.bytes, needsToken); err != nil {
				return err
			}
		}
	}
	if length, isOpen := located.getNumber(1), located.getNumber(3) != 0; blocks != 1 || length != f.block.length || isOpen {
		return mismatchf("%s has %d blocks and length %d instead of 1 and %d; open: %t", f.name, blocks, length, f.block.length, isOpen)
	}
	return nil
}

// checkBlock checks a LocatedBlockProto. Locations are eventually consistent, so some may be missing, but not all.
func (f *file) checkBlock(located message, needsToken bool) error {
	if found := decodeBlock(located.get(1)); found != f.block {
		return mismatchf("%s has block %+v instead of %+v", f.name, found, f.block)
	}
	locations, hasToken := 0, false
	for field, found := range located.fields() {
		switch field {
		case 3:
			locations++
			if uuid := found.bytes.get(1).get(3); !slices.Contains(f.datanodes, datanodes[string(uuid)]) {
				return mismatchf("datanode %s has no replica of %s", uuid, f.name)
			}
		case 4:
			if found.number != 0 {
				return mismatchf("%s is reported as corrupt", f.name)
			}
		case 5:
			hasToken = len(found.bytes.get(2)) > 0
		}
	}
	if locations == 0 || needsToken && !hasToken {
		return mismatchf("%s has %d locations; block token: %t", f.name, locations, hasToken)
	}
	return nil
}

// checkListing checks a DirectoryListingProto.
func (d *directory) checkListing(listing message, hasLocations bool) error {
	expected := d.files
	for field, entry := range listing.fields() {
		if field != 1 {
			continue
		}
		if name := entry.bytes.get(2); len(expected) == 0 || string(name) != expected[0].name {
			return mismatchf("the entry %s is unexpected, or one before it is missing", name)
		}
		err := expected[0].checkStatus(entry.bytes)
		if err == nil && hasLocations {
			err = expected[0].checkLocations(entry.bytes.get(12), false)
		}
		if err != nil {
			return err
		}
		expected = expected[1:]
	}
	if len(expected) > 0 {
		return mismatchf("the entry %s is missing", expected[0].name)
	}
	return nil
}

// decodeBlock decodes an ExtendedBlockProto.
func decodeBlock(extended message) block {
	return block{extended.getNumber(2), extended.getNumber(3), extended.getNumber(4)}
}
