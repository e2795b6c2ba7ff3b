//go:build go1.25

package hashicorp

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/raft"
	"quorate/internal/private"
)

const snapshotsKey = "snapshots"

type snapshot struct {
	Meta raft.SnapshotMeta
	Data []byte
}

// Create takes a moment, so that Persist runs beside later calls of Apply, as it does with a real disk.
func (s *Store) Create(
	version raft.SnapshotVersion, index, term uint64, voters raft.Configuration, votersIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	private.Linger(s.node)
	return &sink{store: s, meta: raft.SnapshotMeta{
		Version:            version,
		ID:                 fmt.Sprintf("%d-%d", term, index),
		Index:              index,
		Term:               term,
		Configuration:      voters,
		ConfigurationIndex: votersIndex,
	}}, nil
}

func (s *Store) List() (all []*raft.SnapshotMeta, err error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, snapshot := range s.snapshots {
		all = append(all, &snapshot.Meta)
	}
	return all, nil
}

func (s *Store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, snapshot := range s.snapshots {
		if snapshot.Meta.ID == id {
			return &snapshot.Meta, io.NopCloser(bytes.NewReader(snapshot.Data)), nil
		}
	}
	return nil, nil, fmt.Errorf("there is no snapshot %s", id)
}

// add keeps all snapshots, in the order of raft.FileSnapshotStore.
func (s *Store) add(added snapshot) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.snapshots = slices.DeleteFunc(s.snapshots, func(old snapshot) bool { return old.Meta.ID == added.Meta.ID })
	s.snapshots = append(s.snapshots, added)
	slices.SortFunc(s.snapshots, func(a, b snapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	s.node.Disk.Set(snapshotsKey, s.encode(s.snapshots))
}

type sink struct {
	bytes.Buffer
	store    *Store
	meta     raft.SnapshotMeta
	isClosed bool
}

func (s *sink) ID() string { return s.meta.ID }

func (s *sink) Cancel() error {
	s.isClosed = true
	return nil
}

// Close is called by the state machine, and again by the library.
func (s *sink) Close() error {
	if !s.isClosed {
		s.isClosed = true
		s.meta.Size = int64(s.Len())
		s.store.add(snapshot{s.meta, s.Bytes()})
	}
	return nil
}
