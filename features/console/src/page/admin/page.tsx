import { overview } from '../api/index.js';
import { BundleButton } from '../nodes/index.js';
import { Busiest } from './busiest.jsx';
import { Lists } from './lists.jsx';
import { SafeMode } from './safe-mode.jsx';
import { Settings } from './settings.jsx';

/** The administration page. */
export function AdminPage() {
  const now = overview.value;
  return (
    <div class="page admin">
      <header class="page-title">
        <h1>Administration</h1>
        <BundleButton />
      </header>
      {now !== undefined && <SafeMode state={now.safeMode} />}
      <Lists />
      <Busiest />
      <Settings />
    </div>
  );
}
