import { list, orNull, text } from '@rfs/namenode/endpoints';
import { Type } from '@sinclair/typebox';

const setting = Type.Object({ name: text, value: orNull(text), default: orNull(text), source: text, meaning: text });

export const settings = Type.Object({ namenode: text, settings: list(setting) });
