import {
  ChartPie,
  CircleAlert,
  FolderOpen,
  HardDrive,
  History,
  KeyRound,
  LayoutDashboard,
  Network,
  Radio,
  Search,
  Server,
  Settings,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { connectionProblem, isFederated, namenodeOrigin } from '../api/index.js';
import { currentRoute, DialogHost, NotificationHost, showNotification } from '../shared/index.js';
import { TransferPanel } from '../transfers/index.js';
import { HealthBar } from './health-bar.jsx';
import { ThemeSwitch } from './theme.jsx';
import { UserButton } from './user-button.jsx';

const PAGES = [
  { path: '/', text: 'Overview', Icon: LayoutDashboard },
  { path: '/files/', text: 'Files', Icon: FolderOpen },
  { path: '/space/', text: 'Space', Icon: ChartPie },
  { path: '/query', text: 'Query', Icon: Search },
  { path: '/namenodes', text: 'Namenodes', Icon: Server },
  { path: '/datanodes', text: 'Datanodes', Icon: HardDrive },
  { path: '/federation', text: 'Federation', Icon: Network },
  { path: '/problems', text: 'Problems', Icon: CircleAlert },
  { path: '/timeline', text: 'Timeline', Icon: History },
  { path: '/changes', text: 'Changes', Icon: Radio },
  { path: '/s3-keys', text: 'S3 keys', Icon: KeyRound },
  { path: '/admin', text: 'Administration', Icon: Settings },
];

/** The layout that surrounds every page. */
export function AppShell({ children }: { readonly children: ComponentChildren }) {
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <nav class="side" aria-label="Pages">
        <a class="brand" href="/">
          rfs
        </a>
        {PAGES.filter(({ path }) => path !== '/federation' || isFederated.value).map(({ path, text, Icon }) => (
          <a key={path} class="page-link" href={path} aria-current={isOpen(path) ? 'page' : undefined}>
            <Icon size={18} aria-hidden="true" />
            <span>{text}</span>
          </a>
        ))}
        <div class="side-end">
          <span class="served-by" title="The namenode that serves this page">
            {new URL(namenodeOrigin.value).host}
          </span>
          <UserButton />
          <ThemeSwitch />
        </div>
      </nav>
      <main id="main">
        <ConnectionBar />
        <HealthBar />
        {children}
      </main>
      <TransferPanel />
      <NotificationHost />
      <DialogHost />
    </>
  );
}

function ConnectionBar() {
  const state = connectionProblem.value;
  const before = useRef(state);
  useEffect(() => {
    if (state === undefined && before.current !== undefined)
      showNotification(`The namenode ${before.current.lost} is responding again.`);
    before.current = state;
  }, [state]);
  if (state === undefined) return <div role="alert" />;
  const { lost, now, none } = state;
  if (none) {
    return (
      <div role="alert" class="connection lost">
        No namenode responds. Retrying…
      </div>
    );
  }
  return (
    <div role="alert" class={now === undefined ? 'connection lost' : 'connection'}>
      {now === undefined
        ? `The namenode ${lost} does not respond. Trying another namenode…`
        : `The namenode ${lost} does not respond. This page now uses ${now}.`}
    </div>
  );
}

function isOpen(path: string): boolean {
  const at = currentRoute.value;
  return path === '/' ? at === '/' : `${at}/`.startsWith(path.endsWith('/') ? path : `${path}/`);
}
