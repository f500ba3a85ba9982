// Writes one record with each credential in a JSON list, and prints "NAME: written" or "NAME: " and the kafkajs error.
// Usage: node logins.js LOGINS_JSON
const fs = require('node:fs')
const { Kafka, logLevel } = require('kafkajs')

async function write(login) {
  const key = login.key && fs.readFileSync(login.key)
  const producer = new Kafka({
    brokers: [login.address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20000,
    retry: { retries: 1 },
    ssl: { ca: [fs.readFileSync(login.ca)], key, cert: key },
    sasl: login.mechanism && {
      mechanism: login.mechanism.toLowerCase(),
      username: login.user,
      password: login.password,
      oauthBearerProvider: async () => ({ value: login.token }),
    },
  }).producer()
  try {
    await producer.connect()
    await producer.send({ topic: 'logins', messages: [{ value: login.name }] })
    return 'written'
  } catch (error) {
    return error.message
  } finally {
    await producer.disconnect()
  }
}

async function main() {
  for (const login of JSON.parse(process.argv[2])) {
    console.log(`${login.name}: ${await write(login)}`)
  }
}

main()
