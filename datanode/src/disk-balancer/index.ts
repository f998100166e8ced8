export { DiskBalancer, type DiskBalancerSettings } from './disk-balancer.js';
