// Many members of HashiCorp's memberlist in one process, for the benchmarks cluster and news. They have the settings
// for a LAN, a key, and tags as their metadata. Each line of the input has a verb, and any ports or the size of the
// cluster. The answer is a number.
//
//	fleet KEY
package main

import (
	"bufio"
	"crypto/rand"
	"encoding/base64"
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
	version    int
	expected   atomic.Pointer[expectation]
}

// report is a piece of news about the member with the port subject, at the member with the port observer.
type report struct {
	news              string
	observer, subject int
}

// expectation notes when the last of some reports is made, in microseconds since 1970.
type expectation struct {
	awaited sync.Map
	missing atomic.Int64
	knownAt chan int64
}

// member is the delegate of one memberlist, and counts what that reports.
type member struct {
	fleet  *fleet
	port   int
	list   *memberlist.Memberlist
	tags   atomic.Value
	listed atomic.Int64
}

func (m *member) NodeMeta(int) []byte                 { return m.tags.Load().([]byte) }
func (m *member) NotifyMsg([]byte)                    {}
func (m *member) GetBroadcasts(int, int) [][]byte     { return nil }
func (m *member) LocalState(bool) []byte              { return nil }
func (m *member) MergeRemoteState([]byte, bool)       {}
func (m *member) NotifyUpdate(other *memberlist.Node) { m.report("tag", other) }

func (m *member) NotifyJoin(other *memberlist.Node) {
	m.listed.Add(1)
	m.report("join", other)
}

func (m *member) NotifyLeave(other *memberlist.Node) {
	m.listed.Add(-1)
	m.report("down", other)

	if _, isGone := m.fleet.gone.Load(int(other.Port)); !isGone && m.port < firstPort+seedCount {
		m.fleet.falseDowns.Add(1)
	}
}

func (m *member) report(news string, other *memberlist.Node) {
	e := m.fleet.expected.Load()
	if e == nil {
		return
	}

	_, isAwaited := e.awaited.LoadAndDelete(report{news, m.port, int(other.Port)})
	if isAwaited && e.missing.Add(-1) == 0 {
		e.knownAt <- time.Now().UnixMicro()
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

	m.list = list
	f.running[port] = m
	go list.Join(seedsBelow(port))
}

func seedsBelow(port int) []string {
	var seeds []string
	for seed := firstPort; seed < firstPort+seedCount && seed < port; seed++ {
		seeds = append(seeds, fmt.Sprintf("%s:%d", addressOf(seed), seed))
	}

	return seeds
}

func (f *fleet) remove(port int) *memberlist.Memberlist {
	list := f.running[port].list
	f.gone.Store(port, true)
	delete(f.running, port)
	return list
}

// incomplete returns the members that do not list exactly this many members.
func (f *fleet) incomplete(size int) []*member {
	var members []*member
	for _, m := range f.running {
		if m.listed.Load() != int64(size) {
			members = append(members, m)
		}
	}

	return members
}

// expect lets all other members watch for news about the members with these ports.
func (f *fleet) expect(news string, ports []int) {
	e := &expectation{knownAt: make(chan int64, 1)}
	for _, subject := range ports {
		if news == "down" {
			f.gone.Store(subject, true)
		}

		for observer := range f.running {
			if observer != subject {
				e.awaited.Store(report{news, observer, subject}, true)
				e.missing.Add(1)
			}
		}
	}

	f.expected.Store(e)
}

// waitForLastMember returns when the last member learned the expected news, or 0 if a member has not within 45 seconds.
func (f *fleet) waitForLastMember() int64 {
	select {
	case at := <-f.expected.Load().knownAt:
		return at
	case <-time.After(45 * time.Second):
		return 0
	}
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

func (f *fleet) carryOut(verb string, numbers []int) int64 {
	switch verb {
	case "start":
		f.start(numbers[0])
	case "leave":
		for _, port := range numbers {
			go leave(f.remove(port))
		}
	case "tag":
		f.version++
		f.running[numbers[0]].setVersion(f.version)
		go f.running[numbers[0]].list.UpdateNode(time.Minute)
	case "expect-tag", "expect-join", "expect-down":
		f.expect(strings.TrimPrefix(verb, "expect-"), numbers)
	case "known":
		return f.waitForLastMember()
	case "incomplete":
		return int64(len(f.incomplete(numbers[0])))
	case "repair":
		// A member that has missed a join would otherwise wait minutes for its next exchange of tables.
		for _, m := range f.incomplete(numbers[0]) {
			m.list.Join(seedsBelow(firstPort + seedCount))
		}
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
	if len(os.Args) != 2 {
		log.Fatal("usage: fleet KEY")
	}

	key, err := base64.StdEncoding.DecodeString(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}

	f := &fleet{key: key, version: 1, running: map[int]*member{}}

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		var numbers []int
		for _, word := range words[1:] {
			number, err := strconv.Atoi(word)
			if err != nil {
				log.Fatal(err)
			}

			numbers = append(numbers, number)
		}

		fmt.Println(f.carryOut(words[0], numbers))
	}
}
