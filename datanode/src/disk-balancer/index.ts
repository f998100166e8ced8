export { DiskBalancer, type DiskBalancerSettings, diskBalancerSettings } from './disk-balancer.js';
