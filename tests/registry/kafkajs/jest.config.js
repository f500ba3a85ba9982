// SPDX-License-Identifier: Apache-2.0
// Configures the tests of the kafkajs registry client, which run.sh has extracted into the current directory.
const fs = require('fs')
const path = require('path')

const excluded = fs
  .readFileSync(path.join(__dirname, '../excluded-tests.txt'), 'utf8')
  .split('\n')
  .map(line => line.split(' | '))
  .filter(row => row[0] === 'kafkajs')
  .map(row => `(?!.*${row[1].replace(/[^\w ]/g, '\\$&')})`)

module.exports = {
  rootDir: process.cwd(),
  setupFilesAfterEnv: ['<rootDir>/jest.setup.ts'],
  testNamePattern: `^${excluded.join('')}`,
  testTimeout: 60000,
  transform: {
    '\\.ts$': ['ts-jest', { diagnostics: false, tsconfig: { esModuleInterop: true, isolatedModules: true, target: 'es2020' } }],
  },
}
