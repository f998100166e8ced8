// A stand-in for TiKV and PD in tests. It puts the mock store of TiKV's own Go client behind their gRPC services.
// The rules of transactions and regions are the mock's. PD's calls are ours.
//
// Usage: tikv-standin [CERTIFICATES]. It prints the address of PD. With a directory that has ca.crt, tls.crt and tls.key,
// it speaks only TLS and asks clients for certificates. It ends when its standard input ends, and takes these lines there:
//
//	move       gives each region to its next store
//	split KEY  splits the region of this key, which is in hexadecimal
//	merge      merges the first two regions
//	collect    removes the versions below the GC safe point, as TiKV does by itself
//
// It answers each with the number of regions and the safe point.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	kv "github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/kvproto/pkg/pdpb"
	"github.com/pingcap/kvproto/pkg/tikvpb"
	"github.com/tikv/client-go/v2/testutils"
	rpc "github.com/tikv/client-go/v2/tikvrpc"
	"github.com/tikv/client-go/v2/util/codec"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

type placement struct {
	pdpb.UnimplementedPDServer
	address   string
	cluster   *testutils.MockCluster
	lock      sync.Mutex
	clock     pdpb.Timestamp
	safePoint uint64
}

var header = &pdpb.ResponseHeader{ClusterId: 1}

func (p *placement) GetMembers(context.Context, *pdpb.GetMembersRequest) (*pdpb.GetMembersResponse, error) {
	self := &pdpb.Member{Name: "pd", MemberId: 1, ClientUrls: []string{"http://" + p.address}}
	return &pdpb.GetMembersResponse{Header: header, Members: []*pdpb.Member{self}, Leader: self}, nil
}

// Tso answers with the largest timestamp of a batch, as PD does.
func (p *placement) Tso(stream pdpb.PD_TsoServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return nil
		}
		p.lock.Lock()
		if now := time.Now().UnixMilli(); now > p.clock.Physical {
			p.clock = pdpb.Timestamp{Physical: now}
		}
		p.clock.Logical += int64(request.Count)
		last := p.clock
		p.lock.Unlock()
		if err := stream.Send(&pdpb.TsoResponse{Header: header, Count: request.Count, Timestamp: &last}); err != nil {
			return err
		}
	}
}

func (p *placement) GetRegion(_ context.Context, r *pdpb.GetRegionRequest) (*pdpb.GetRegionResponse, error) {
	region, leader, _, _ := p.cluster.GetRegionByKey(r.RegionKey)
	return &pdpb.GetRegionResponse{Header: header, Region: region, Leader: leader}, nil
}

func (p *placement) GetPrevRegion(_ context.Context, r *pdpb.GetRegionRequest) (*pdpb.GetRegionResponse, error) {
	region, leader, _, _ := p.cluster.GetPrevRegionByKey(r.RegionKey)
	return &pdpb.GetRegionResponse{Header: header, Region: region, Leader: leader}, nil
}

// UpdateServiceGCSafePoint answers as if no other service held the safe point back.
func (p *placement) UpdateServiceGCSafePoint(_ context.Context, r *pdpb.UpdateServiceGCSafePointRequest) (*pdpb.UpdateServiceGCSafePointResponse, error) {
	return &pdpb.UpdateServiceGCSafePointResponse{Header: header, MinSafePoint: r.SafePoint}, nil
}

func (p *placement) UpdateGCSafePoint(_ context.Context, r *pdpb.UpdateGCSafePointRequest) (*pdpb.UpdateGCSafePointResponse, error) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.safePoint = max(p.safePoint, r.SafePoint)
	return &pdpb.UpdateGCSafePointResponse{Header: header, NewSafePoint: p.safePoint}, nil
}

func (p *placement) GetStore(_ context.Context, r *pdpb.GetStoreRequest) (*pdpb.GetStoreResponse, error) {
	return &pdpb.GetStoreResponse{Header: header, Store: p.cluster.GetStore(r.StoreId)}, nil
}

type store struct {
	tikvpb.UnimplementedTikvServer
	address string
	mock    *testutils.MockClient
}

// The mock changes regions in place, so they change only between calls.
var regionsLock sync.RWMutex

// forward hands a call to the mock. The mock panics at a key outside the region, so that becomes an error here.
func forward[Answer any](s *store, kind rpc.CmdType, request interface{ GetContext() *kv.Context }) (answer *Answer, err error) {
	regionsLock.RLock()
	defer regionsLock.RUnlock()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%v", cause)
		}
	}()
	response, err := s.mock.SendRequest(context.Background(), s.address, rpc.NewRequest(kind, request, *request.GetContext()), time.Minute)
	if err != nil {
		return nil, err
	}
	return response.Resp.(*Answer), nil
}

func (s *store) KvBatchGet(_ context.Context, r *kv.BatchGetRequest) (*kv.BatchGetResponse, error) {
	return forward[kv.BatchGetResponse](s, rpc.CmdBatchGet, r)
}

func (s *store) KvScan(_ context.Context, r *kv.ScanRequest) (*kv.ScanResponse, error) {
	return forward[kv.ScanResponse](s, rpc.CmdScan, r)
}

func (s *store) KvPrewrite(_ context.Context, r *kv.PrewriteRequest) (*kv.PrewriteResponse, error) {
	return forward[kv.PrewriteResponse](s, rpc.CmdPrewrite, r)
}

func (s *store) KvCommit(_ context.Context, r *kv.CommitRequest) (*kv.CommitResponse, error) {
	return forward[kv.CommitResponse](s, rpc.CmdCommit, r)
}

func (s *store) KvBatchRollback(_ context.Context, r *kv.BatchRollbackRequest) (*kv.BatchRollbackResponse, error) {
	return forward[kv.BatchRollbackResponse](s, rpc.CmdBatchRollback, r)
}

func (s *store) KvCheckTxnStatus(_ context.Context, r *kv.CheckTxnStatusRequest) (*kv.CheckTxnStatusResponse, error) {
	return forward[kv.CheckTxnStatusResponse](s, rpc.CmdCheckTxnStatus, r)
}

func (s *store) KvScanLock(_ context.Context, r *kv.ScanLockRequest) (*kv.ScanLockResponse, error) {
	return forward[kv.ScanLockResponse](s, rpc.CmdScanLock, r)
}

func (s *store) KvResolveLock(_ context.Context, r *kv.ResolveLockRequest) (*kv.ResolveLockResponse, error) {
	return forward[kv.ResolveLockResponse](s, rpc.CmdResolveLock, r)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func serverOptions() []grpc.ServerOption {
	if len(os.Args) < 2 {
		return nil
	}
	own, err := tls.LoadX509KeyPair(filepath.Join(os.Args[1], "tls.crt"), filepath.Join(os.Args[1], "tls.key"))
	check(err)
	authority, err := os.ReadFile(filepath.Join(os.Args[1], "ca.crt"))
	check(err)
	config := &tls.Config{Certificates: []tls.Certificate{own}, ClientCAs: x509.NewCertPool(), ClientAuth: tls.RequireAndVerifyClientCert}
	config.ClientCAs.AppendCertsFromPEM(authority)
	return []grpc.ServerOption{grpc.Creds(credentials.NewTLS(config))}
}

// serve listens on a free port, and returns its address.
func serve(register func(*grpc.Server)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	service := grpc.NewServer(serverOptions()...)
	register(service)
	go func() { check(service.Serve(listener)) }()
	return listener.Addr().String()
}

func obey(command string, pd *placement, mock *testutils.MockClient) {
	regionsLock.Lock()
	defer regionsLock.Unlock()
	cluster := pd.cluster
	regions := cluster.ScanRegions(nil, nil, 0)
	switch command {
	case "move":
		for _, region := range regions {
			for i, peer := range region.Meta.Peers {
				if peer.Id == region.Leader.Id {
					cluster.ChangeLeader(region.Meta.Id, region.Meta.Peers[(i+1)%len(region.Meta.Peers)].Id)
				}
			}
		}
	case "split":
		var text string
		_, err := fmt.Scan(&text)
		check(err)
		key, err := hex.DecodeString(text)
		check(err)
		encoded := codec.EncodeBytes(nil, key)
		if region, _, _, _ := cluster.GetRegionByKey(encoded); string(region.StartKey) != string(encoded) {
			peers := cluster.AllocIDs(len(region.Peers))
			cluster.Split(region.Id, cluster.AllocID(), key, peers, peers[0])
		}
	case "merge":
		if len(regions) > 1 {
			cluster.Merge(regions[0].Meta.Id, regions[1].Meta.Id)
		}
	case "collect":
		// This fails if a lock is left below the safe point.
		check(mock.MvccStore.GC(nil, nil, pd.safePoint))
	default:
		log.Fatalf("%s is not a command", command)
	}
	fmt.Println(len(cluster.GetAllRegions()), pd.safePoint)
}

func main() {
	mock, cluster, _, err := testutils.NewMockTiKV("", nil)
	check(err)
	stores, _, _, _ := testutils.BootstrapWithMultiStores(cluster, 3)
	for _, id := range stores {
		one := &store{mock: mock}
		one.address = serve(func(s *grpc.Server) { tikvpb.RegisterTikvServer(s, one) })
		cluster.UpdateStoreAddr(id, one.address)
	}
	pd := &placement{cluster: cluster}
	pd.address = serve(func(s *grpc.Server) { pdpb.RegisterPDServer(s, pd) })
	fmt.Println(pd.address)
	for command := ""; ; {
		if _, err := fmt.Scan(&command); err != nil {
			return
		}
		obey(command, pd, mock)
	}
}
