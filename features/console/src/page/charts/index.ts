export { ClusterCharts, NodeCharts } from './section.jsx';
