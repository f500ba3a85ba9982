// SPDX-License-Identifier: Apache-2.0

// sarama in the client matrix. ClientProcess describes the protocol.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Println("read", string(record.Value))
		session.MarkMessage(record, "")
	}
	return nil
}

func main() {
	brokers, topic := strings.Split(os.Args[1], ","), os.Args[2]
	sarama.Logger = log.New(os.Stderr, "", log.Lmicroseconds)
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	if topic == "sarama-idempotent" {
		config.Producer.Idempotent = true
		config.Producer.RequiredAcks = sarama.WaitForAll
		config.Net.MaxOpenRequests = 1
	}
	producer, err := sarama.NewAsyncProducer(brokers, config)
	if err != nil {
		log.Fatal(err)
	}
	group, err := sarama.NewConsumerGroup(brokers, topic, config)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for {
			if err := group.Consume(context.Background(), []string{topic}, printer{}); err != nil {
				fmt.Println("error", err)
				time.Sleep(time.Second)
			}
		}
	}()
	go func() {
		for {
			select {
			case record := <-producer.Successes():
				fmt.Println("acked", record.Value)
			case failure := <-producer.Errors():
				fmt.Println("failed", failure.Msg.Value, failure.Err)
			}
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		number := sarama.StringEncoder(lines.Text())
		producer.Input() <- &sarama.ProducerMessage{Topic: topic, Key: number, Value: number}
	}
}
