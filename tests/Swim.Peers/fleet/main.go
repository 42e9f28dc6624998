// Many members of HashiCorp's memberlist in one process, for the benchmark cluster. They have the settings for a LAN,
// a key, and tags as their metadata. Each line of the input has a verb and any ports, and is answered with a number.
package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	firstPort = 10000
	seedCount = 3
)

type fleet struct {
	key        []byte
	running    map[int]*member
	gone       sync.Map
	falseDowns atomic.Int64
}

// member is the delegate of one memberlist, and counts what that reports.
type member struct {
	fleet   *fleet
	port    int
	list    *memberlist.Memberlist
	tags    atomic.Value
	listed  atomic.Int64
	updates atomic.Int64
}

func (m *member) NodeMeta(int) []byte             { return m.tags.Load().([]byte) }
func (m *member) NotifyMsg([]byte)                {}
func (m *member) GetBroadcasts(int, int) [][]byte { return nil }
func (m *member) LocalState(bool) []byte          { return nil }
func (m *member) MergeRemoteState([]byte, bool)   {}
func (m *member) NotifyJoin(*memberlist.Node)     { m.listed.Add(1) }
func (m *member) NotifyUpdate(*memberlist.Node)   { m.updates.Add(1) }

func (m *member) NotifyLeave(other *memberlist.Node) {
	m.listed.Add(-1)

	if _, isGone := m.fleet.gone.Load(int(other.Port)); !isGone && m.port < firstPort+seedCount {
		m.fleet.falseDowns.Add(1)
	}
}

func (m *member) setVersion(version int) {
	const format = "version=%d,role=storage,zone=eu-central-1a,id=%x,build=%x"
	m.tags.Store([]byte(fmt.Sprintf(format, version, randomBytes(18), randomBytes(18))))
}

func randomBytes(count int) []byte {
	bytes := make([]byte, count)
	if _, err := rand.Read(bytes); err != nil {
		log.Fatal(err)
	}

	return bytes
}

func addressOf(port int) string {
	return fmt.Sprintf("127.1.%d.%d", port/200, port%200+1)
}

func (f *fleet) start(port int) {
	m := &member{fleet: f, port: port}
	m.setVersion(1)

	config := memberlist.DefaultLANConfig()
	config.Name = fmt.Sprintf("node-%d", port)
	config.BindAddr = addressOf(port)
	config.BindPort = port
	config.AdvertisePort = port
	config.SecretKey = f.key
	config.Events = m
	config.Delegate = m
	config.LogOutput = io.Discard

	// Swim does not compress either, and compression would multiply memberlist's processor time.
	config.EnableCompression = false

	list, err := memberlist.Create(config)
	if err != nil {
		log.Fatal(err)
	}

	var seeds []string
	for seed := firstPort; seed < firstPort+seedCount && seed < port; seed++ {
		seeds = append(seeds, fmt.Sprintf("%s:%d", addressOf(seed), seed))
	}

	m.list = list
	f.running[port] = m
	go list.Join(seeds)
}

func (f *fleet) take(port int) *memberlist.Memberlist {
	list := f.running[port].list
	f.gone.Store(port, true)
	delete(f.running, port)
	return list
}

func (f *fleet) count(matches func(*member) bool) int64 {
	var count int64
	for _, m := range f.running {
		if matches(m) {
			count++
		}
	}

	return count
}

func leave(list *memberlist.Memberlist) {
	list.Leave(5 * time.Second)
	list.Shutdown()
}

// liveHeap collects twice, because the objects in a sync.Pool survive the first collection.
func liveHeap() int64 {
	var statistics runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&statistics)
	return int64(statistics.HeapAlloc)
}

func (f *fleet) carryOut(verb string, ports []int) int64 {
	switch verb {
	case "start":
		f.start(ports[0])
	case "leave":
		for _, port := range ports {
			go leave(f.take(port))
		}
	case "crash":
		for _, port := range ports {
			f.take(port).Shutdown()
		}
	case "tag":
		f.running[ports[0]].setVersion(2)
		go f.running[ports[0]].list.UpdateNode(time.Minute)
	case "incomplete":
		return f.count(func(m *member) bool { return m.listed.Load() != int64(len(f.running)) })
	case "untagged":
		return f.count(func(m *member) bool { return m.updates.Load() == 0 })
	case "downs":
		return f.falseDowns.Load()
	case "heap":
		return liveHeap()
	default:
		log.Fatalf("There is no command %s.", verb)
	}

	return 0
}

func main() {
	f := &fleet{key: randomBytes(32), running: map[int]*member{}}

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		var ports []int
		for _, word := range words[1:] {
			port, err := strconv.Atoi(word)
			if err != nil {
				log.Fatal(err)
			}

			ports = append(ports, port)
		}

		fmt.Println(f.carryOut(words[0], ports))
	}
}
