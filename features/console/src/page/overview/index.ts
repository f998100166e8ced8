export { OverviewPage } from './page.jsx';
