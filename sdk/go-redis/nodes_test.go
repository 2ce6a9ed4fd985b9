// SPDX-License-Identifier: Apache-2.0

package dunlin

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// nodes are the two primaries of a cluster. The tag {b} is on the first, and {a} is on the second.
var nodes [2]*redis.Client

var ctx = context.Background()

// This ends a node also when a test panics.
const untilInputEnds = `../../dunlin-node "$@" & read -r _; kill -9 $!; wait`

func TestMain(m *testing.M) {
	if err := withCluster(func() { m.Run() }); err != nil {
		log.Fatal(err)
	}
}

func withCluster(run func()) error {
	ports, err := freePorts(4)
	if err != nil {
		return err
	}
	for i := range nodes {
		directory, err := os.MkdirTemp("", "dunlin-go-redis")
		if err != nil {
			return err
		}
		defer os.RemoveAll(directory)
		node := exec.Command("sh", "-c", untilInputEnds, "sh", "--bind", "127.0.0.1", "--port", ports[i], "--dir", directory, "--save", "",
			"--cluster-enabled", "yes", "--cluster-port", ports[2+i], "--loglevel", "warning")
		node.Env = append(os.Environ(), "DUNLIN_WARM_UP_MS=0", "DUNLIN_JAVA_OPTS=-XX:TieredStopAtLevel=1")
		node.Stdout, node.Stderr = os.Stderr, os.Stderr
		input, err := node.StdinPipe()
		if err != nil {
			return err
		}
		if err := node.Start(); err != nil {
			return err
		}
		defer node.Wait()
		defer input.Close()
		nodes[i] = redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + ports[i]})
	}
	for i, node := range nodes {
		err := await(func() error {
			connection, err := net.Dial("tcp", node.Options().Addr)
			if err != nil {
				return err
			}
			connection.Close()
			return node.ClusterAddSlotsRange(ctx, i*8192, i*8192+8191).Err()
		})
		if err != nil {
			return err
		}
	}
	if err := nodes[0].Do(ctx, "cluster", "meet", "127.0.0.1", ports[1], ports[3]).Err(); err != nil {
		return err
	}
	for i, tag := range []string{"{b}", "{a}"} {
		if err := await(func() error { return nodes[i].Do(ctx, "once", "id", "ready", "del", tag).Err() }); err != nil {
			return err
		}
	}
	run()
	return nil
}

func freePorts(count int) ([]string, error) {
	var ports []string
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		ports = append(ports, fmt.Sprint(listener.Addr().(*net.TCPAddr).Port))
	}
	return ports, nil
}

func await(try func() error) error {
	deadline := time.Now().Add(2 * time.Minute)
	for range time.Tick(50 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
	panic("unreachable")
}

type fault int

const (
	none fault = iota
	loseRequest
	loseReply
	// hideOnce makes the node answer as one that has no ONCE.
	hideOnce
)

// A network applies faults to the next writes that contain ONCE.
type network struct {
	mutex  sync.Mutex
	faults []fault
	always fault
	// afterLoss runs before the client learns of a lost reply.
	afterLoss func()
}

func (n *network) plan(faults ...fault) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.faults = faults
}

func (n *network) faultFor(data []byte) fault {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !bytes.Contains(bytes.ToUpper(data), []byte("\r\nONCE\r\n")) || n.always != hideOnce && !bytes.Contains(data, []byte("ONCE")) {
		return none
	}
	if len(n.faults) == 0 {
		return n.always
	}
	next := n.faults[0]
	n.faults = n.faults[1:]
	return next
}

func (n *network) dial(_ context.Context, kind, address string) (net.Conn, error) {
	connection, err := net.Dial(kind, address)
	if err != nil {
		return nil, err
	}
	return &faultyConn{Conn: connection, network: n}, nil
}

type faultyConn struct {
	net.Conn
	network *network
	fault   fault
}

func (c *faultyConn) Write(data []byte) (int, error) {
	switch c.fault = c.network.faultFor(data); c.fault {
	case loseRequest:
		return len(data), nil
	case hideOnce:
		return c.Conn.Write([]byte(strings.NewReplacer("ONCE", "ONCX", "once", "oncx").Replace(string(data))))
	default:
		return c.Conn.Write(data)
	}
}

func (c *faultyConn) Read(data []byte) (int, error) {
	if c.fault == loseRequest {
		c.Conn.Close()
		return 0, io.EOF
	}
	count, err := c.Conn.Read(data)
	if c.fault == loseReply {
		if c.network.afterLoss != nil {
			c.network.afterLoss()
		}
		c.fault = loseRequest
		return c.Read(data)
	}
	copy(data, bytes.ReplaceAll(data[:count], []byte("ONCX"), []byte("ONCE")))
	return count, err
}

type fixture struct {
	*testing.T
	*network
	client redis.UniversalClient
	// key is new, and on the first node.
	key string
}

func newFixture(t *testing.T, cluster bool, protocol int, user string) *fixture {
	f := &fixture{T: t, network: &network{}, key: "{b}" + rand.Text()}
	f.client = redis.NewUniversalClient(UniversalPreset(&redis.UniversalOptions{
		Addrs: []string{nodes[0].Options().Addr}, IsClusterMode: cluster, Protocol: protocol, Dialer: f.dial,
		Username: user, Password: user, ReadTimeout: time.Minute,
	}))
	t.Cleanup(func() {
		f.client.Close()
		if len(f.faults) > 0 {
			t.Errorf("%d faults have not happened", len(f.faults))
		}
	})
	return f
}

func forEachClient(t *testing.T, test func(*fixture), options ...Option) {
	for _, cluster := range []bool{false, true} {
		for _, protocol := range []int{2, 3} {
			t.Run(fmt.Sprintf("cluster=%t,resp%d", cluster, protocol), func(t *testing.T) {
				f := newFixture(t, cluster, protocol, "")
				ExactlyOnce(f.client, options...)
				test(f)
			})
		}
	}
}

func (f *fixture) equal(got, want any) {
	f.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		f.Fatalf("got %v, want %v", got, want)
	}
}

func (f *fixture) ok(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) stored(want string) {
	f.Helper()
	f.equal(nodes[0].Get(ctx, f.key).Val(), want)
}

func (f *fixture) configure(name, value, usual string) {
	f.ok(nodes[0].ConfigSet(ctx, name, value).Err())
	f.Cleanup(func() { f.ok(nodes[0].ConfigSet(ctx, name, usual).Err()) })
}
