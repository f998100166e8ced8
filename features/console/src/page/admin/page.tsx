import { liveOverview } from '../api/index.js';
import { SupportBundleButton } from '../nodes/index.js';
import { ReloadConfigListsSection } from './reload-lists.jsx';
import { SafeModeSection } from './safe-mode.jsx';
import { NamenodeSettingsSection } from './settings.jsx';
import { TopActivitySection } from './top-activity.jsx';

/** The administration page. */
export function AdminPage() {
  const now = liveOverview.value;
  return (
    <div class="page admin">
      <header class="page-title">
        <h1>Administration</h1>
        <SupportBundleButton />
      </header>
      {now !== undefined && <SafeModeSection state={now.safeMode} />}
      <ReloadConfigListsSection />
      <TopActivitySection />
      <NamenodeSettingsSection />
    </div>
  );
}
