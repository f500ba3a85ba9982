// KafkaJS in the client matrix. ClientProcess describes the protocol.
const { createInterface } = require('node:readline')
const { Kafka } = require('kafkajs')

const [bootstrap, topic] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(','), logCreator: () => ({ log }) => console.error(JSON.stringify(log)) })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: topic })
const batchSize = topic.endsWith('batches') ? 5 : 1
const queue = []

async function send() {
  if (queue.length < batchSize) return
  const batch = queue.splice(0, batchSize)
  await producer.send({ topic, messages: batch.map((number) => ({ key: number, value: number })) }).then(
    () => batch.forEach((number) => console.log('acked', number)),
    (error) => batch.forEach((number) => console.log('failed', number, error.message)))
}

let sending = producer.connect()
createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', (number) => {
  queue.push(number)
  sending = sending.then(send)
})
consumer.on(consumer.events.CRASH, ({ payload }) => console.log('error', payload.error.message))
consumer.connect()
  .then(() => consumer.subscribe({ topic, fromBeginning: true }))
  .then(() => consumer.run({ eachMessage: async ({ message }) => console.log(`read ${message.value}`) }))
