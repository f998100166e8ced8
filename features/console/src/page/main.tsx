import { render } from 'preact';
import { AdminPage } from './admin/index.js';
import {
  actingUserName,
  fetchLoginSession,
  needsLogin,
  subscribeToLiveUpdates,
  watchCurrentUser,
} from './api/index.js';
import { AppShell, LoginPage } from './app/index.js';
import { ChangesPage } from './changes/index.js';
import { DatanodesPage } from './datanodes/index.js';
import { FederationPage } from './federation/index.js';
import { FilesPage } from './files/index.js';
import { NamenodesPage } from './namenodes/index.js';
import { NodePage } from './nodes/index.js';
import { OverviewPage } from './overview/index.js';
import { ProblemsPage } from './problems/index.js';
import { QueryPage } from './query/index.js';
import { S3KeysPage } from './s3-keys/index.js';
import { currentRoute, interceptLinkClicks, preloadLazyComponents } from './shared/index.js';
import { SpacePage } from './space/index.js';
import { TimelinePage } from './timeline/index.js';

/** The delay before the remaining code is prefetched, so that it does not slow down the first render. */
const FETCH_THE_REST_AFTER_MS = 1000;

/** The page for the current URL. An unknown URL shows the overview. */
function Page() {
  const [, name] = currentRoute.value.split('/');
  switch (name) {
    case 'files':
      return <FilesPage />;
    case 'namenodes':
      return <NamenodesPage />;
    case 'datanodes':
      return <DatanodesPage />;
    case 'federation':
      return <FederationPage />;
    case 'space':
      return <SpacePage />;
    case 'problems':
      return <ProblemsPage />;
    case 'query':
      return <QueryPage />;
    case 'changes':
      return <ChangesPage />;
    case 's3-keys':
      return <S3KeysPage />;
    case 'timeline':
      return <TimelinePage />;
    case 'nodes':
      return <NodePage />;
    case 'admin':
      return <AdminPage />;
    default:
      return <OverviewPage />;
  }
}

function App() {
  if (needsLogin.value) return <LoginPage />;
  return (
    <AppShell>
      {/* Nothing that was fetched for one user is shown to the next one. */}
      <Page key={actingUserName.value} />
    </AppShell>
  );
}

interceptLinkClicks();
subscribeToLiveUpdates();
void fetchLoginSession();
watchCurrentUser();
render(<App />, document.getElementById('app') as HTMLElement);
addEventListener('load', () => setTimeout(preloadLazyComponents, FETCH_THE_REST_AFTER_MS));
