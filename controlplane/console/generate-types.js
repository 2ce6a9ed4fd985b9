// SPDX-License-Identifier: Apache-2.0
// Writes the types of the API to target/api.d.ts. They follow the JSON mapping of the .proto files, as the gateway prints it.
import fs from 'node:fs';
import path from 'node:path';
import protobuf from 'protobufjs';

const PROTOS = path.join(import.meta.dirname, '../src/main/proto');
const PACKAGE = 'dunlin.controlplane.v1';
const TARGET = path.join(import.meta.dirname, 'target/api.d.ts');

/** @param {protobuf.ReflectionObject} type */
const nameOf = (type) => type.fullName.slice(PACKAGE.length + 2).replaceAll('.', '_');

/** A 64-bit integer is a string. @param {protobuf.FieldBase} field */
function elementOf(field) {
  if (field.resolvedType) return nameOf(field.resolvedType);
  return field.type === 'bool' ? 'boolean' : /string|bytes|64/.test(field.type) ? 'string' : 'number';
}

/** The gateway prints the default value of every field that has no presence. @param {protobuf.FieldBase} field */
function member(field) {
  if (field.map) return `${field.name}: Record<string, ${elementOf(field)}>;`;
  if (field.repeated) return `${field.name}: ${elementOf(field)}[];`;
  return `${field.name}${field.partOf || field.resolvedType instanceof protobuf.Type ? '?' : ''}: ${elementOf(field)};`;
}

/** @param {protobuf.ReflectionObject} item @returns {string[]} */
function declarations(item) {
  if (item instanceof protobuf.Enum) return [`type ${nameOf(item)} = '${Object.keys(item.values).join("' | '")}';`];
  if (item instanceof protobuf.Service) {
    const replies = item.methodsArray.map((method) => `'${item.name}/${method.name}': ${method.responseType};`);
    return [`interface Replies { ${replies.join(' ')} }`];
  }
  if (!(item instanceof protobuf.Type)) return [];
  return [`interface ${nameOf(item)} { ${item.fieldsArray.map(member).join(' ')} }`, ...item.nestedArray.flatMap(declarations)];
}

const root = new protobuf.Root();
root.resolvePath = (/** @type {string} */ _, /** @type {string} */ file) => path.resolve(PROTOS, file);
root.loadSync(fs.readdirSync(PROTOS, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.proto'))).resolveAll();
const items = /** @type {protobuf.Namespace} */ (root.lookup(PACKAGE)).nestedArray;
fs.mkdirSync(path.dirname(TARGET), { recursive: true });
fs.writeFileSync(TARGET, `declare namespace Api {\n${items.flatMap(declarations).join('\n')}\n}\n`);
