export { useAnswer } from './answer.js';
export { Bar } from './bar.jsx';
export { Button } from './button.jsx';
export { ChangeDialog } from './change-dialog.jsx';
export { Command, NextStepText } from './command.jsx';
export { Crumbs, pathOf } from './crumbs.jsx';
export { DataTable } from './data-table.jsx';
export { Dialog, DialogHost, showDialog } from './dialog.jsx';
export { FileLink } from './file-link.jsx';
export {
  counted,
  countText,
  durationText,
  momentText,
  parseSize,
  permissionText,
  shortCount,
  sizeText,
  timeText,
} from './format.js';
export { fetchTheRest, later } from './later.jsx';
export { LevelPicture } from './level.jsx';
export { isUnhealthy, raftGroupSummary, roleText } from './members.js';
export { Menu, type MenuItem } from './menu.jsx';
export { attempt, NoticeHost, notify } from './notices.jsx';
export { isInSnapshot, join, nameOf, parentOf } from './paths.js';
export { type Refusals, useRefusals } from './rights.js';
export { followLinks, navigate, parameters, route } from './router.js';
export { useVisibleRows } from './rows.js';
export { Section, SmallForm } from './section.jsx';
export { SpaceShares } from './shares.jsx';
export { clusterState, nodePage, ownersText, sentenceText } from './state.js';
export { useTicks } from './ticks.js';
