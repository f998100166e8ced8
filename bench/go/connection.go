package main

import (
	"bufio"
	"crypto/md5"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	clientProtocol   = "org.apache.hadoop.hdfs.protocol.ClientProtocol"
	datanodeProtocol = "org.apache.hadoop.hdfs.server.protocol.DatanodeProtocol"
	contextCallID    = -3
	saslCallID       = -33
	saslAuthProtocol = 256 - 33
	retryPause       = 50 * time.Millisecond
	retryPeriod      = time.Minute
	// A connection that has failed over returns after this time, so that a restarted namenode gets load again.
	failBackDelay = 2 * time.Second
)

var (
	retriedExceptions = []string{"StandbyException", "RetriableException", "SafeModeException", "NotReplicatedYetException"}
	noncePattern      = regexp.MustCompile(`\bnonce="([^"]*)"`)
)

// exception is a namenode's refusal of one call. `class` has no package.
type exception struct{ class, text string }

func (e *exception) Error() string { return fmt.Sprintf("%s: %.300s", e.class, e.text) }

// exceptionClass returns "" for any error that is no exception.
func exceptionClass(err error) string {
	if refusal, ok := err.(*exception); ok {
		return refusal.class
	}
	return ""
}

// connection speaks Hadoop RPC with one call at a time, as a task or a datanode does. It connects when it is needed.
type connection struct {
	protocol, user string
	token          message // a TokenProto to log in with, or nil
	localIP        net.IP
	home, current  int // indexes of namenodes
	failedOver     time.Time
	socket         net.Conn
	reader         *bufio.Reader
	clientID       string
	callID         int32
	out, in        []byte
}

func newConnection(protocol, user string, namenode int) *connection {
	return &connection{protocol: protocol, user: user, home: namenode, current: namenode, clientID: rand.Text()[:16]}
}

// call retries at one namenode after another, until one responds or retryPeriod has passed. As in Hadoop's client, a retry has the id of
// the first attempt, so that a change takes effect once. The response is valid until the next call.
func (c *connection) call(method string, request message) (message, error) {
	start := time.Now()
	if c.current != c.home && start.Sub(c.failedOver) > failBackDelay {
		c.close()
		c.current = c.home
	}
	c.callID++
	for retries := int32(0); ; retries++ {
		response, err := c.attempt(method, request, retries)
		class := exceptionClass(err)
		if err == nil || class != "" && !slices.Contains(retriedExceptions, class) || time.Since(start) > retryPeriod {
			return response, err
		}
		retried.add("%s: %v", method, err)
		c.close()
		c.current, c.failedOver = (c.current+1)%servingCount, time.Now()
		time.Sleep(retryPause)
	}
}

// mustCall exits after an error.
func (c *connection) mustCall(method string, request message) message {
	response, err := c.call(method, request)
	exitOn(err)
	return response
}

func (c *connection) requestHeader(method string) message {
	return newMessage().text(1, method).text(2, c.protocol).number(3, 1)
}

// callOnce makes a call without retries.
func (c *connection) callOnce(method string, request message) (message, error) {
	c.callID++
	return c.attempt(method, request, 0)
}

func (c *connection) attempt(method string, request message, retries int32) (response message, err error) {
	if c.socket == nil {
		if err := c.open(); err != nil {
			c.close()
			return nil, fmt.Errorf("cannot connect to %s: %v", namenodes[c.current], err)
		}
	}
	response, err = c.exchange(c.callID, retries, c.requestHeader(method), request)
	if err != nil && exceptionClass(err) == "" {
		c.close()
	}
	return response, err
}

func (c *connection) close() {
	if c.socket != nil {
		c.socket.Close()
		c.socket = nil
	}
}

func (c *connection) open() error {
	socket, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: c.localIP}, Timeout: *timeout}).Dial("tcp", namenodes[c.current])
	if err != nil {
		return err
	}
	c.socket, c.reader = socket, bufio.NewReaderSize(socket, 8192)
	header, context := []byte{'h', 'r', 'p', 'c', 9, 0, 0}, newMessage().text(3, c.protocol)
	if c.token == nil {
		context = context.bytes(2, newMessage().text(1, c.user))
	} else {
		header[6] = saslAuthProtocol
	}
	if _, err = socket.Write(header); err == nil && c.token != nil {
		err = c.logIn()
	}
	if err != nil {
		return err
	}
	return c.send(contextCallID, -1, context)
}

// logIn authenticates with the delegation token, by DIGEST-MD5 (RFC 2831) without integrity or privacy.
func (c *connection) logIn() error {
	const negotiate, initiate = 1, 2
	offer, err := c.exchange(saslCallID, -1, newMessage().number(2, negotiate))
	if err != nil {
		return err
	}
	// A server offers tokens first, and includes the challenge.
	challenge := noncePattern.FindSubmatch(offer.get(4).get(5))
	if challenge == nil {
		return errors.New("the namenode offers no login with a token")
	}
	name, password := base64.StdEncoding.EncodeToString(c.token.get(1)), base64.StdEncoding.EncodeToString(c.token.get(2))
	nonce, ownNonce := challenge[1], rand.Text()
	digest := func(format string, a ...any) [md5.Size]byte { return md5.Sum(fmt.Appendf(nil, format, a...)) }
	key := digest("%s:%s:%s", digest("%s:default:%s", name, password), nonce, ownNonce)
	proof := digest("%x:%s:00000001:%s:auth:%x", key, nonce, ownNonce, digest("AUTHENTICATE:/default"))
	response := fmt.Sprintf(`charset=utf-8,username="%s",realm="default",nonce="%s",nc=00000001,cnonce="%s",digest-uri="/default",response=%x,qop=auth`,
		name, nonce, ownNonce, proof)
	method := newMessage().text(1, "TOKEN").text(2, "DIGEST-MD5").text(3, "").text(4, "default")
	_, err = c.exchange(saslCallID, -1, newMessage().number(2, initiate).text(3, response).bytes(4, method))
	return err
}

func (c *connection) send(callID, retries int32, parts ...message) error {
	zigzag := func(n int32) uint64 { return uint64(uint32(n<<1) ^ uint32(n>>31)) }
	header := newMessage().number(1, 2).number(2, 0).number(3, zigzag(callID)).text(4, c.clientID).number(5, zigzag(retries))
	c.out = appendDelimited(append(c.out[:0], 0, 0, 0, 0), header)
	for _, part := range parts {
		c.out = appendDelimited(c.out, part)
	}
	binary.BigEndian.PutUint32(c.out, uint32(len(c.out)-4))
	c.socket.SetDeadline(time.Now().Add(*timeout))
	_, err := c.socket.Write(c.out)
	return err
}

// exchange sends a frame and reads the response. After any error but an exception, the socket is unusable.
func (c *connection) exchange(callID, retries int32, parts ...message) (message, error) {
	if err := c.send(callID, retries, parts...); err != nil {
		return nil, err
	}
	id, response, err := c.receive()
	if id != callID && (err == nil || exceptionClass(err) != "") {
		wrong.add("a response to call %d instead of %d", id, callID)
		return nil, errors.New("a response to another call")
	}
	return response, err
}

// receive reads the next response. Its call id is valid if there is no error, or an exception.
func (c *connection) receive() (callID int32, response message, err error) {
	const success, fatal = 0, 2
	size, err := c.reader.Peek(4)
	if err != nil {
		return 0, nil, err
	}
	length := 4 + int(binary.BigEndian.Uint32(size))
	c.in = slices.Grow(c.in[:0], length)[:length]
	if _, err := io.ReadFull(c.reader, c.in); err != nil {
		return 0, nil, err
	}
	header, rest := cutDelimited(c.in[4:])
	callID, status := int32(header.getNumber(1)), header.getNumber(2)
	if status == fatal {
		return 0, nil, fmt.Errorf("%s: %.300s", header.get(4), header.get(5))
	}
	if status != success {
		class := string(header.get(4))
		return callID, nil, &exception{class[strings.LastIndex(class, ".")+1:], string(header.get(5))}
	}
	response, _ = cutDelimited(rest)
	return callID, response, nil
}
