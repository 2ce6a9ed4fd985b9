// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"crypto/rand"
	"strconv"
	"sync"
	"time"
)

const maxIdleSessions = 16_384

type sequenceID struct {
	session string
	number  int64
	unixMs  int64
}

func (id sequenceID) String() string {
	return id.session + ":" + strconv.FormatInt(id.number, 10) + ":" + strconv.FormatInt(id.unixMs, 10)
}

// sessions makes ids with the nodes' time. A session has one request under way.
type sessions struct {
	mutex      sync.Mutex
	lastIDs    []sequenceID
	nodeUnixMs int64
	receivedAt time.Time
}

// setTime takes a time that is a little old already, so ids are behind, which is the safe side.
func (s *sessions) setTime(nodeUnixMs int64) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.nodeUnixMs, s.receivedAt = nodeUnixMs, time.Now()
}

func (s *sessions) take() sequenceID {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	unixMs := s.nodeUnixMs + time.Since(s.receivedAt).Milliseconds()
	if len(s.lastIDs) == 0 {
		return sequenceID{rand.Text(), 1, unixMs}
	}
	last := s.lastIDs[len(s.lastIDs)-1]
	s.lastIDs = s.lastIDs[:len(s.lastIDs)-1]
	return sequenceID{last.session, last.number + 1, unixMs}
}

func (s *sessions) giveBack(answered sequenceID) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if len(s.lastIDs) < maxIdleSessions {
		s.lastIDs = append(s.lastIDs, answered)
	}
}
