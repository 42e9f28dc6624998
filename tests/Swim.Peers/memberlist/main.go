// A member of HashiCorp's memberlist with its settings for a LAN and a key. It prints its view as the program Swim.Peers does.
//
//	memberlist PORT SEED_PORT KEY
package main

import (
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"

	"github.com/hashicorp/memberlist"
)

// view counts the members. memberlist calls it under a lock, and does not report a suspicion.
type view struct{ listed int }

func (v *view) NotifyJoin(*memberlist.Node)   { v.change(1) }
func (v *view) NotifyLeave(*memberlist.Node)  { v.change(-1) }
func (v *view) NotifyUpdate(*memberlist.Node) {}

func (v *view) change(by int) {
	v.listed += by
	fmt.Println("view", v.listed, v.listed)
}

func run(portText string, seedPort string, keyText string) error {
	port, err := strconv.Atoi(portText)
	if err != nil {
		return err
	}

	key, err := base64.StdEncoding.DecodeString(keyText)
	if err != nil {
		return err
	}

	config := memberlist.DefaultLANConfig()
	config.Name = portText
	config.BindAddr = "127.0.0.1"
	config.BindPort = port
	config.AdvertisePort = port
	config.SecretKey = key
	config.Events = &view{}
	config.LogOutput = io.Discard

	member, err := memberlist.Create(config)
	if err != nil {
		return err
	}

	if _, err := member.Join([]string{"127.0.0.1:" + seedPort}); err != nil {
		return err
	}

	// The process must not outlive a benchmark that is killed.
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: memberlist PORT SEED_PORT KEY")
	}

	if err := run(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
}
