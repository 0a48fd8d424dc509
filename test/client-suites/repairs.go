// Added to the Go client of Debian 12, which is older than its Go and its ZooKeeper (see go-suite.ts).
package zk

import (
	"strings"
	"time"
)

// The client cannot parse the answer to `srvr` of ZooKeeper 3.6 and later.
func allServe(servers []string) bool {
	for _, server := range servers {
		answer, err := fourLetterWord(server, "srvr", time.Second)
		if err != nil || !strings.Contains(string(answer), "Mode: ") {
			return false
		}
	}
	return true
}

// Since Go 1.13 this message ends with the bounds.
func isOutOfRange(e error) bool {
	return strings.Contains(e.Error(), "slice bounds out of range")
}

func letClientsNotice() {
	time.Sleep(500 * time.Millisecond)
}
